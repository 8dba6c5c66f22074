/**
 * The checks that a test sends to each broker during and after a fault, whichever role the broker has. A
 * client with outdated metadata may ask any broker at any time, and must not get a false answer. Each check
 * returns hooks: `anyTime` is called also during the fault, and `settled` when the partitions have leaders. A
 * log is one partition, and `log.advise(requirement, what, actual, expected)` records a comparison about it.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type FetchedRow, withoutError } from '../../testkit/cluster/partition-requests.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import type { Moments, Situation } from '../situation.ts';
import type { KnownLog } from '../workload/known-log.ts';
import {
  type ByLog,
  describe,
  fetchAll,
  type Logs,
  listAll,
  logsWhere,
  mapped,
} from '../workload/requests.ts';
import { errorsOf } from '../workload/writers.ts';
import { expectSoon } from './ask.ts';

/**
 * Returns the logs that another running broker leads, according to this node. `hasReplica` selects those with
 * or without a replica on the node.
 */
export const ledElsewhere = async (
  { brokers }: Situation,
  logs: Logs,
  node: number,
  hasReplica = true,
): Promise<KnownLog[]> =>
  logsWhere(
    await describe(brokers, logs, node),
    ({ leader, replicas }) => brokers.others(node).includes(leader) && replicas.includes(node) === hasReplica,
  );

/**
 * Checks the leader, replicas and ISR of each partition in each broker's Metadata. The metadata of a broker
 * may be old, but each state of a partition in it must be one that can exist.
 */
export function metadata(situation: Situation): Moments {
  const { workload, brokers, context } = situation;
  const leaders = new Map<string, number>();
  /**
   * By partition and broker, the last leader while all brokers ran, or −1 if it was not the preferred one.
   * Only for a preferred leader does a new leader show that the cluster has noticed its loss.
   */
  const before = new Map<string, number>();

  return {
    async anyTime() {
      for (const node of context.enforces('ELE-034') ? brokers.running : [])
        for (const [log, view] of await describe(brokers, workload.wellKnown, node)) {
          const { leader, leaderEpoch, replicas, isr } = view;
          const of = `${log.name} at broker ${node}`;
          if (leader < 0) continue;
          if (!log.wasReassigned)
            log.advise('ELE-034', `the replicas of ${of}`, sortedIds(replicas), sortedIds(log.replicas));
          log.advise('ELE-001', `whether the leader of ${of} is in the ISR`, isr.includes(leader), true);

          const inEpoch = `${log.name} in leader epoch ${leaderEpoch}`;
          if (leaderEpoch >= 0)
            log.advise('GUA-023.2', `the leader of ${inEpoch}`, leader, leaders.get(inEpoch) ?? leader);
          leaders.set(inEpoch, leader);

          if (brokers.isWhole) before.set(of, leader === replicas[0] ? leader : -1);
          const former = situation.away.find(
            (id) => id === before.get(of) && id !== leader && situation.killed.has(id),
          );
          if (former !== undefined)
            log.advise(
              'ISR-010.1',
              `whether the killed leader is in the ISR of ${of}`,
              isr.includes(former),
              false,
              'cluster-state',
            );
        }
    },
  };
}

/**
 * Checks that a later leader returns no lower latest offset than an earlier one did. Without leader epochs, a
 * former leader that has not yet learnt of its successor cannot be told from a new one.
 */
export function latestOffsets({ workload, brokers }: Situation): Moments {
  const highest = new Map<KnownLog, { node: number; offset: bigint; leaderEpoch: number }>();
  return {
    async anyTime() {
      const logs = workload.wellKnown.filter(({ state }) => state.hasOnlyFullAcks && state.replicas === 3);
      for (const node of brokers.running)
        for (const [log, { errorCode, offset = -1n, leaderEpoch = -1 }] of await listAll(node, logs)) {
          const before = highest.get(log);
          if (errorCode !== errorCodes.NONE) continue;
          if (before === undefined || offset >= before.offset)
            highest.set(log, { node, offset, leaderEpoch });
          if (before && node !== before.node && leaderEpoch > before.leaderEpoch)
            log.advise('GUA-022', `the latest offset of ${log.name}`, offset, highest.get(log)!.offset);
        }
    },
  };
}

/**
 * Checks that whatever a follower returns to consumers is true. Once the cluster has settled, it also checks
 * the errors and the offsets in these responses. A follower may send every consumer to the leader instead.
 */
export function followers(situation: Situation): Moments {
  const { workload, brokers } = situation;
  let turn = 0;
  return {
    async anyTime() {
      const isolationLevel = turn++ % 2;
      for (const node of brokers.running) {
        const options = { isolationLevel, partitionMaxBytes: 4_096 };
        for (const [log, row] of await fetchAll(node, workload.wellKnown, ({ nearEnd }) => nearEnd, options))
          log.observe(
            withoutError(row),
            isolationLevel,
            node === situation.victim ? log.rules.agreesWithLeader : undefined,
          );
      }
    },
    async settled(logs) {
      if (brokers.client.version('Fetch', 12) < 11 || brokers.hasIncompleteIsr) return;
      for (const node of brokers.running) {
        const fetchFollowed = async (): Promise<[served: Logs, rows: ByLog<FetchedRow>]> => {
          const asked = await ledElsewhere(situation, logs, node);
          const rows = await fetchAll(node, asked, ({ end }) => end);
          const refused = logsWhere(rows, ({ errorCode }) => errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER);
          const served = asked.filter((log) => !refused.includes(log));
          return [served, new Map([...rows].filter(([log]) => served.includes(log)))];
        };
        const errors = async (): Promise<ByLog<string>> => errorsOf(...(await fetchFollowed()));
        const knowsOffsets = async (): Promise<ByLog<boolean>> =>
          mapped(
            (await fetchFollowed())[1],
            ({ errorCode, highWatermark, logStartOffset = 0n }, log) =>
              errorCode !== errorCodes.NONE ||
              // After a truncation, a follower of Apache Kafka learns the high watermark only with the next
              // record.
              log.state.isIdle ||
              (highWatermark >= log.end && logStartOffset >= log.startAtLeast),
          );

        await expectSoon(
          situation,
          'FET-033',
          `the error of a Fetch at the follower ${node}`,
          errors,
          'NONE',
        );
        const what = `whether the follower ${node} has the high watermark and the log start offset`;
        await expectSoon(situation, 'REP-012', what, knowsOffsets, true);
      }
    },
  };
}

/**
 * Sends Produce and ListOffsets to brokers that do not lead, as a client with outdated metadata does, and
 * expects NOT_LEADER_OR_FOLLOWER. Where every broker accepts records, they must get into the one log.
 */
export function nonLeaders(situation: Situation): Moments {
  const { workload, brokers, context } = situation;
  const refusal = 'NOT_LEADER_OR_FOLLOWER';
  return {
    async settled(logs) {
      for (const node of brokers.running) {
        const produce = (hasReplica: boolean) => async (): Promise<ByLog<string>> => {
          const batches = await workload.plain.nextAll(
            await ledElsewhere(situation, logs, node, hasReplica),
            1,
          );
          return errorsOf([...batches.keys()], await workload.plain.send(node, batches, 200, 'GUA-004'));
        };
        const list = async (): Promise<ByLog<string>> => {
          const asked = await ledElsewhere(situation, logs, node);
          return errorsOf(asked, await listAll(node, asked));
        };

        if (!context.enforces('ISR-022')) await produce(true)();
        for (const [requirement, request, send] of [
          ['ISR-022', 'a Produce to the follower', produce(true)],
          ['ISR-023', 'a Produce to broker', produce(false)],
          ['ISR-026.1', 'ListOffsets at the follower', list],
        ] as const)
          await expectSoon(situation, requirement, `the error of ${request} ${node}`, send, refusal);
      }
    },
  };
}
