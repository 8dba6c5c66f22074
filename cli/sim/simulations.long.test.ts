/**
 * Goal: `ktck sim` gives the same runs on threads, and repeats saved ones. Method: short simulations without
 * faults.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clientNames } from '../../reference/simulation/clients/client-node.ts';
import { faultKinds, tieredFaultKinds } from '../../reference/simulation/planned-fault.ts';
import { planRun } from '../../reference/simulation/run-plan.ts';
import { shrink } from '../../reference/simulation/shrink.ts';
import { simulate } from '../../reference/simulation/simulation.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { readSimulation, saveSimulation } from './saved-simulation.ts';
import { runAll } from './simulations.ts';

const folder = folderOfFile('ktck-sim-');

const planOf = (seed: number) => ({
  ...planRun({ brokers: 3, seed, durationMs: 1_000, kinds: [] }),
  clients: ['plain', 'administrator'] as const,
});

test('threads run the same simulations', async () => {
  const plans = [1, 2, 3].map(planOf);
  const hashes = async (jobs: number): Promise<string[]> => {
    const found = new Map<number, string>();
    const ended = ({ seed }: { seed: number }, { hash }: { hash: string }): boolean => {
      found.set(seed, hash);
      return true;
    };
    const { connections } = await runAll(plans, { jobs, progress: () => undefined, ended });
    expect(connections!['reading mute']).toBeGreaterThan(0);
    return plans.map(({ seed }) => found.get(seed)!);
  };
  const here = await hashes(1);
  expect(new Set(here).size).toBe(3);
  expect(await hashes(2)).toEqual(here);
});

test('a saved simulation is checked before it runs', () => {
  const path = join(folder, 'saved.json');
  const saved = { schemaVersion: 1, violation: 'lost', trace: '0123456789abcdef', plan: planOf(1) };
  writeFileSync(path, JSON.stringify(saved));
  expect(readSimulation(path)).toEqual(saved);
  writeFileSync(path, JSON.stringify({ ...saved, plan: { ...saved.plan, brokers: 1 } }));
  expect(() => readSimulation(path)).toThrow('plan.brokers must be >= 3');
  writeFileSync(path, '{');
  expect(() => readSimulation(path)).toThrow('is not a simulation saved by npm run ktck -- sim');
});

test.each([
  { mode: 'kraft', controllers: 3 },
  { mode: 'zk' },
  { mode: 'quorum', brokers: 0, controllers: 3 },
  { mode: 'migration', controllers: 3 },
] as const)('saved simulations may have all clients and faults: %o', (size) => {
  const path = join(folder, `${size.mode}.json`);
  const drawn = planRun({ brokers: 3, ...size, seed: 1, durationMs: 600_000, kinds: tieredFaultKinds });
  const plan = { ...drawn, clients: clientNames };
  const saved = { schemaVersion: 1, violation: 'lost', trace: '0123456789abcdef', plan };
  writeFileSync(path, JSON.stringify(saved));
  expect(readSimulation(path)).toEqual(saved);
});

test.each([
  { mode: 'kraft', brokers: 3 },
  { mode: 'zk', brokers: 3 },
  { mode: 'quorum', brokers: 0, controllers: 3 },
  { mode: 'migration', brokers: 3, controllers: 3 },
] as const)('a broken rule is shrunk, saved and found again: %o', (size) => {
  const drawn = planRun({ ...size, seed: 1, durationMs: 60_000, kinds: faultKinds });
  const plan = { ...drawn, config: { 'log.roll.ms': 'soon' } };
  const shrunk = shrink(plan, simulate(plan), { run: simulate, mayTry: () => true });
  expect([shrunk.plan.faults, shrunk.plan.clients, shrunk.plan.powerLoss]).toEqual([[], [], undefined]);
  const [file] = saveSimulation(folder, shrunk.plan, shrunk.result);
  const saved = readSimulation(file!);
  expect(saved.violation).toContain('does not start');
  expect(simulate(saved.plan)).toMatchObject({ hash: saved.trace, violation: { message: saved.violation } });
});

test('makes a plan only when it runs, so that any number of runs fits into memory', async () => {
  let made = 0;
  function* endless() {
    for (;;) yield planOf(++made);
  }
  await runAll(endless(), { jobs: 1, progress: () => undefined, ended: () => false });
  expect(made).toBe(1);
});
