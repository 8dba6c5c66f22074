/**
 * Cases in which one API of a client library meets each of its faults in `fault-table.ts`, first briefly and
 * then for longer than its timeouts. The client must recover each time. A *trial* is one such fault, and a
 * *role* is a kind of client, such as a consumer.
 */
import type { ClientCase } from '../client-case.ts';
import { distinctFaults } from '../fuzz/fault-table.ts';
import { FaultSeries } from '../recovery/fault-series.ts';
import { type Role, roles } from '../recovery/roles.ts';
import { Sweep } from '../recovery/sweep.ts';
import { faultTrial } from '../recovery/timed-fault.ts';
import type { Trial } from '../recovery/trial.ts';
import { Topic } from '../topic.ts';
import { varied } from '../variation.ts';

/** A client mostly waits during a long fault, so several share the faults of a request. */
const longFaultsPerClient = 8;
const mostClients = 6;

/** Distributes the trials over several clients, and runs them at the same time. */
async function giveFaults(sweep: Sweep, trials: readonly Trial[], perClient: number): Promise<void> {
  if (trials.length === 0) return;
  const clients = Math.min(Math.ceil(trials.filter(({ next }) => next).length / perClient) || 1, mostClients);
  const all = Array.from({ length: clients }, () => new FaultSeries(sweep));
  for (const series of all) await series.prepare();
  // A series that ends early must not cut off the checks of the others.
  const results = await Promise.allSettled(
    all.map((series, index) => series.run(trials.filter((_, at) => at % clients === index))),
  );
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/** Defines the case that gives each request of a role every fault of the table. */
function eachFaultCase(role: Role): ClientCase {
  const checks =
    role.name === 'consumer' ? (['CLT-093', 'CLT-001'] as const) : (['CLT-094', 'CLT-002'] as const);
  return role.define({
    id: `clients/each-fault-under-${role.name}`,
    why: 'A request meets each error and outage that a cluster may give it: briefly, and for longer than the timeouts of the client.',
    checks,
    axes: { request: Object.keys(role.requests) },
    limitMs: 600_000,
    async run(context) {
      const api = String(context.axis.request);
      const sweep = new Sweep(await varied(context), { role, api, checks, newTopic: Topic.create });
      await sweep.run(
        distinctFaults(api).map((name) => faultTrial(api, name)),
        (trials, isRepetition) => giveFaults(sweep, trials, isRepetition ? 1 : longFaultsPerClient),
      );
    },
  });
}

export const eachFaultCases: readonly ClientCase[] = roles.map(eachFaultCase);
