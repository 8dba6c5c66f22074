/**
 * Looks for one planted bug with the simulator.
 *
 *     node tests/replication/planted-bugs.ts truncate-to-high-watermark 1
 *     node tests/replication/planted-bugs.ts log-start-lost-in-kill 1 zk
 *
 * Shape   simulates with the bug, from the given seed on, until a check fails, and prints the violation.
 *         `npm run mutants -- --bugs planted` looks for all of them with new seeds.
 * Errors  exit code 1 if nothing was found.
 */

import { readBugs } from '../../conformance/mutants/source/catalogue.ts';
import { replaceWhenLoaded } from '../../conformance/mutants/source/replace-when-loaded.ts';
import type { FaultKind } from '../../reference/simulation/planned-fault.ts';

const DURATION_MS = 30_000;
const OF_GROUPS = /^(member|consumer|offset-keeper|committer)/;

async function main(name = '', first?: string, otherMode?: string): Promise<void> {
  const bugs = readBugs('planted');
  const bug = bugs.find(({ id }) => id === name);
  if (bug?.simulation === undefined) throw new Error(`Name one of ${bugs.map(({ id }) => id).join(', ')}.`);
  const { simulation } = bug;
  const { within, client, isTiered = false } = simulation;
  const kinds = simulation.kinds as readonly FaultKind[];
  replaceWhenLoaded(bug);
  const { simulate } = await import('../../reference/simulation/simulation.ts');
  const { planRun } = await import('../../reference/simulation/run-plan.ts');
  const { modes } = await import('../../reference/simulation/layout.ts');
  const start = Number(first ?? simulation.seed ?? 1);
  for (let seed = start; seed < start + within; seed++) {
    const mode = modes.find((one) => one === otherMode) ?? simulation.mode ?? 'kraft';
    const nodes = mode === 'quorum' ? { brokers: 0, controllers: 3 } : { brokers: 3 };
    const plan = planRun({ ...nodes, seed, durationMs: DURATION_MS, kinds, mode, isTiered });
    if (client !== undefined && !plan.clients.some((one) => one === client)) continue;
    const clients = plan.clients.filter((one) =>
      one === 'intruder' ? one === client : client !== undefined || !OF_GROUPS.test(one),
    );
    const { violation } = simulate({ ...plan, clients });
    if (violation === undefined) continue;
    process.stdout.write(`Seed ${seed}: ${violation.message}\n`);
    return;
  }
  process.exitCode = 1;
}

await main(...process.argv.slice(2));
