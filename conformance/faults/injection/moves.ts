/**
 * Moves leaders and replicas by reassignments and elections, as operators do. A cluster need not obey, so the
 * functions return what has moved. The `Workload` is the clients of a test with their partitions, each of
 * which is a `KnownLog`. Its `rules` say which requirements protect the records, and change with the first
 * move.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { FailoverClient } from '../../driver/client/failover-client.ts';
import { promised } from '../../driver/waits.ts';
import type { Brokers } from '../../testkit/cluster/brokers.ts';
import { askController, type PartitionView } from '../../testkit/cluster/durable-topics.ts';
import { listsEveryNode } from '../../testkit/cluster/listed-replicas.ts';
import type { KnownLog } from '../workload/known-log.ts';
import {
  type ByLog,
  byTopic,
  describe,
  type Logs,
  logsWhere,
  mapped,
  type Placed,
  rowsByLog,
  topicPartitionsOf,
} from '../workload/requests.ts';
import { afterMove, undisturbed } from '../workload/rules.ts';
import { adminTimeoutMs as timeoutMs } from '../workload/topics.ts';
import type { Workload } from '../workload/workload.ts';
import { pendingLogs } from './failover.ts';

/** A cluster may elect whom it likes, so a move is given up after this time. */
export const moveMs = 5_000;

/** Chooses among the running replicas in the ISR that do not lead. */
type Choice = (candidates: readonly number[], leader: number, log: KnownLog) => number | undefined;

/** Chooses the candidate with the next higher id than the leader, or else the lowest. */
export const toNext: Choice = (candidates, leader) =>
  candidates.toSorted((a, b) => a - b).find((node) => node > leader) ?? Math.min(...candidates);

/**
 * Moves each leader to the replica that `choose` picks, by a reassignment and a preferred election. Returns
 * the logs whose new leader the running brokers name. The broker `late` may be elected, and is not asked. If
 * an attempt moves no leader while all brokers run, it clears `workload.movesLeaders`, and later calls do
 * nothing.
 */
export async function moveLeaders(workload: Workload, choose: Choice, late?: number): Promise<KnownLog[]> {
  const { brokers } = workload;
  if (!workload.movesLeaders) return [];

  const mayReorder = workload.offers('AlterPartitionReassignments');
  const wanted = new Map<KnownLog, readonly number[]>();
  for (const [log, { leader, replicas, isr }] of await describe(brokers, workload.available)) {
    const candidates = isr.filter(
      (id) =>
        id !== leader && (id === late || brokers.running.includes(id)) && (mayReorder || id === replicas[0]),
    );
    const node = candidates.find((id) => id === choose(candidates, leader, log));
    if (node !== undefined) wanted.set(log, [node, ...replicas.filter((id) => id !== node)]);
  }
  if (wanted.size === 0) return [];

  if (workload.rules === undisturbed) workload.rules = afterMove;
  const moved = !mayReorder || (await reassign(brokers, wanted)) ? await elect(workload, wanted, late) : [];
  if (brokers.isWhole) workload.movesLeaders = moved.length > 0;
  return moved;
}

/** Sends one ElectLeaders request for the preferred leaders, and returns its response. */
export async function electPreferred(brokers: FailoverClient, logs: readonly Placed[]) {
  const topicPartitions = topicPartitionsOf(logs);
  return await askController(brokers, 'ElectLeaders', 2, { topicPartitions, timeoutMs });
}

/** Requests preferred elections once, and returns the error code for each log. */
export async function requestElections(brokers: Brokers, logs: Logs): Promise<ByLog<number>> {
  const response = logs.length === 0 ? undefined : await electPreferred(brokers, logs);
  const topics = response?.replicaElectionResults.map(({ topic, partitionResult }) => ({
    topic,
    partitions: partitionResult.map(({ partitionId: partition, errorCode }) => ({ partition, errorCode })),
  }));
  return mapped(rowsByLog<{ errorCode: number }>(logs, topics), ({ errorCode }) => errorCode);
}

/**
 * Requests elections for the partitions without a leader, as a tool that balances leaders does. No replica
 * outside the ISR may win.
 */
export async function electWhereLeaderless({ brokers, intact, movesLeaders }: Workload): Promise<void> {
  if (!movesLeaders) return;
  const views = await describe(brokers, intact);
  await requestElections(
    brokers,
    logsWhere(views, ({ leader }) => leader < 0),
  );
}

/**
 * Repeats preferred elections until all brokers but `late` name the wanted leaders, or the time is over.
 * Returns the logs that have moved.
 */
async function elect(
  { brokers }: Workload,
  wanted: ByLog<readonly number[]>,
  late = -1,
): Promise<KnownLog[]> {
  const logs = [...wanted.keys()];
  let moved: KnownLog[] = [];
  await brokers.within(moveMs, async () => {
    await requestElections(brokers, logs);
    moved = logs;
    for (const node of brokers.others(late))
      moved = logsWhere(
        await describe(brokers, moved, node),
        ({ leader }, log) => leader === wanted.get(log)![0],
      );
    return moved.length === logs.length || undefined;
  });
  return moved;
}

/** Sends AlterPartitionReassignments, and returns whether the subject accepts it for all partitions. */
export async function reassign(
  brokers: FailoverClient,
  assignments: ReadonlyMap<Placed, readonly number[]>,
): Promise<boolean> {
  const topics = byTopic([...assignments.keys()], (log) => ({
    partitionIndex: log.partition.index,
    replicas: [...assignments.get(log)!],
  }));
  const isAccepted = await brokers.within(moveMs, async () => {
    const response = await askController(brokers, 'AlterPartitionReassignments', 0, { timeoutMs, topics });
    if (response?.errorCode !== errorCodes.NONE) return undefined;
    return response.responses.every(({ partitions }) =>
      partitions.every(({ errorCode }) => errorCode === errorCodes.NONE),
    );
  });
  return isAccepted ?? false;
}

/**
 * Reassigns the replicas, and waits until that is complete. Returns false if the subject cannot do it; a
 * refused reassignment is taken back.
 */
export async function changeReplicas(
  workload: Workload,
  assignments: ByLog<readonly number[]>,
): Promise<boolean> {
  const { brokers } = workload;
  const logs = [...assignments.keys()];
  if (!workload.offers('AlterPartitionReassignments') || logs.length === 0) return false;
  // The end of the reassignment would not show in Metadata that has an incomplete ISR, or that lists every
  // node as a replica.
  if (brokers.hasIncompleteIsr || (await listsEveryNode(workload.context, brokers))) return false;

  for (const log of logs) log.wasReassigned = true;
  if (workload.rules === undisturbed) workload.rules = afterMove;
  if (!(await reassign(brokers, assignments))) {
    await reassign(
      brokers,
      mapped(assignments, (_, log) => log.replicas),
    );
    return false;
  }

  for (const [log, replicas] of assignments) log.replicas = replicas;
  const isComplete = ({ replicas, isr }: PartitionView, log: KnownLog): boolean =>
    replicas.length === log.replicas.length && log.replicas.every((id) => isr.includes(id));
  await brokers.waitFor(
    promised('RAS-003', 'the end of a reassignment'),
    async () => await pendingLogs(workload, logs, isComplete),
    ({ length }) => length === 0,
  );
  return true;
}
