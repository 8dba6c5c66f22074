/**
 * Goal:   replicating brokers lose no acknowledged record while processes, disks and links fail, and the
 *         simulation finds bugs that would lose some.
 * Method: `ktck sim` in short, and with planted bugs. A failure names its seed; KTCK_SEED tries another one.
 */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readBugs } from '../../conformance/mutants/source/catalogue.ts';
import { faultKinds } from '../../reference/simulation/planned-fault.ts';
import { planRun } from '../../reference/simulation/run-plan.ts';
import { simulate } from '../../reference/simulation/simulation.ts';
import { everyNth } from '../support/sim-run.ts';

const SEED = Number(process.env.KTCK_SEED ?? 1);

function run(program: string, ...flags: string[]) {
  const path = fileURLToPath(new URL(`../../${program}`, import.meta.url));
  return spawnSync(process.execPath, [path, ...flags], { encoding: 'utf8' });
}

test.each(['kraft', 'zk'] as const)(
  `%s: no acknowledged record is lost, seed ${SEED}`,
  { timeout: 120_000 },
  (mode) => {
    const options = { brokers: 3, seed: SEED, durationMs: 40_000, kinds: faultKinds, mode };
    const { violation, counts } = simulate(planRun(options));
    expect(violation).toBeUndefined();
    // What did not happen was not tested.
    expect(counts.acknowledged).toBeGreaterThan(300);
    const { crashes, pauses, cuts, elections, isrShrinks, isrExpands } = counts;
    expect(Math.min(crashes, pauses, cuts, elections, isrShrinks, isrExpands)).toBeGreaterThan(1);
  },
);

test('one seed gives the same trace in every process', { timeout: 300_000 }, () => {
  const flags = ['sim', '--time', '5s', '--faults', 'cut', '--seed', '7'];
  const [one, other] = [run('cli/ktck.ts', ...flags), run('cli/ktck.ts', ...flags)];
  expect(one.stdout).toMatch(/\nTrace: [0-9a-f]{16}\n$/);
  expect(other.stdout).toBe(one.stdout);
});

const quickBugs = readBugs('planted').flatMap(({ id, simulation }) => (simulation?.seed ? id : []));

test.each(everyNth(6, quickBugs))('the simulation finds the bug %s', { timeout: 120_000 }, (name) => {
  const { stdout, status } = run('tests/replication/planted-bugs.ts', name);
  expect(stdout).toMatch(/^Seed \d+: /);
  expect(status).toBe(0);
});
