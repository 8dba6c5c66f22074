/**
 * Requests preferred elections during the test of a fault, as a tool that balances leaders does at any time:
 * while a broker is away, and before it has caught up. The hook `anyTime` is called also during the fault,
 * and `settled` when the partitions have leaders.
 */

import { PREFERRED_LEADER_NOT_AVAILABLE } from '../../../spec/protocol/generated/error-codes.ts';
import { controllerErrors } from '../../driver/client/retriable-errors.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { requestElections } from '../injection/moves.ts';
import type { Moments, Situation } from '../situation.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { describe, logsWhere } from '../workload/requests.ts';
import { nameOf } from '../workload/writers.ts';

/**
 * Whether Metadata soon names a preferred replica that is not away. Metadata can lag behind a reassignment
 * that has made another replica the preferred one.
 */
async function prefersRunningBroker({ brokers, away }: Situation, log: KnownLog): Promise<boolean> {
  const read = async (): Promise<boolean> => {
    const [preferred] = (await describe(brokers, [log])).get(log)?.replicas ?? [];
    return preferred !== undefined && !away.includes(preferred);
  };
  return await brokers.client.within(thresholds.settleMs, read, Boolean);
}

/**
 * Requests preferred elections during and right after a fault, and checks that an absent preferred leader
 * gets PREFERRED_LEADER_NOT_AVAILABLE.
 */
export function elections(situation: Situation): Moments {
  const { workload, brokers } = situation;
  if (!workload.movesLeaders) return {};

  // The first two partitions keep their leaders, because other checks rely on those.
  const logs = workload.intact
    .slice(2)
    .filter(({ state }) => state.cleanup === 'nothing' && !state.isIdle && state.producers !== 'plain');
  let wasAway = false;

  return {
    async anyTime() {
      if (wasAway && brokers.isWhole) await requestElections(brokers, logs);
      wasAway &&= !brokers.isWhole;
    },
    async settled(available) {
      wasAway = !brokers.isWhole;
      const views = await describe(
        brokers,
        logs.filter((log) => available.includes(log)),
      );
      const lacking = logsWhere(
        views,
        ({ replicas: [first], isr }) => situation.away.includes(first!) && !isr.includes(first!),
      );

      for (const [log, errorCode] of await requestElections(brokers, lacking)) {
        const what = `the error of an election of the absent preferred leader of ${log.name}`;
        if (controllerErrors.has(errorCode)) continue;
        if (errorCode === PREFERRED_LEADER_NOT_AVAILABLE || !(await prefersRunningBroker(situation, log)))
          log.advise('ELE-021', what, nameOf(errorCode), 'PREFERRED_LEADER_NOT_AVAILABLE');
      }
    },
  };
}
