/** Cases in which one request meets each of its faults in the table, briefly and for long. */
import { CaseEnded } from '../../driver/endings.ts';
import { type ClientCase, type ClientContext, withNewClient } from '../client-case.ts';
import { distinctFaults, isErrorOrOutage } from '../fuzz/fault-table.ts';
import { FaultSeries, type SeriesSetting } from '../recovery/fault-series.ts';
import { type Role, roles } from '../recovery/roles.ts';

/** A client mostly waits during a long fault, so several share the faults of a request. */
const longFaultsPerClient = 8;
const mostClients = 6;

async function giveFaults(
  setting: SeriesSetting,
  names: readonly string[],
  perClient: number,
): Promise<void> {
  if (names.length === 0) return;
  const clients = Math.min(Math.ceil(names.filter(isErrorOrOutage).length / perClient) || 1, mostClients);
  const all = Array.from({ length: clients }, () => new FaultSeries(setting));
  for (const series of all) await series.prepare();
  // A series that ends early must not cut off the checks of the others.
  const results = await Promise.allSettled(
    all.map((series, index) => series.run(names.filter((_, at) => at % clients === index))),
  );
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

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
      const situation = context.proxy.situation({ what: `a fault of ${api}` });
      let clients = 0;
      const newContext = (): Promise<ClientContext> => withNewClient(context, ++clients);
      const setting = { role, api, checks, situation, newContext };
      // A repetition is short if the same faults fail again. If not, they may fail only after the others.
      const { failedBefore, testBed } = context;
      await giveFaults(
        setting,
        distinctFaults(api).filter((name) => failedBefore.has(name)),
        1,
      );
      if (failedBefore.size === 0 || testBed.failedParts.size < failedBefore.size) {
        const others = distinctFaults(api).filter((name) => !testBed.failedParts.has(name));
        await giveFaults(setting, others, longFaultsPerClient);
      }
      if (!situation.isReceived && testBed.blamed === undefined)
        throw new CaseEnded({ kind: 'inapplicable', reason: `the client sends no ${api}` });
    },
  });
}

export const eachFaultCases: readonly ClientCase[] = roles.map(eachFaultCase);
