/**
 * Leaders and ISRs in ZooKeeper: reads and conditional writes of state znodes.
 *
 * Shape   steps; all partitions of a call are read or written at once.
 * Units   a partition epoch is the version of the znode.
 * Errors  a partition whose znode is missing, malformed or written by a later controller is left out of the
 *         result.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/KafkaZkClient.scala#getTopicPartitionStatesRaw,
 *         #updateLeaderAndIsr, #createTopicPartitionStatesRaw
 */
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { partitionPath, partitionStatePath, partitionsPath } from '../../zookeeper/znodes/paths.ts';
import { decodePartitionState, encodePartitionState } from '../../zookeeper/znodes/topic.ts';
import type { LeaderAndIsr, Partition } from '../state-machines/cluster-state.ts';
import { type Control, writeAll } from './control.ts';
import { askAll, type Steps } from './steps.ts';

const statePath = ({ topic, number }: Partition): string => partitionStatePath(topic.name, number);

/**
 * Reads leader and ISR of each partition from ZooKeeper. It leaves out a znode that is missing, malformed or
 * written by a later controller.
 */
export function* readStates(
  control: Control,
  partitions: readonly Partition[],
): Steps<ReadonlyMap<Partition, LeaderAndIsr>> {
  const answers = yield* askAll(
    partitions.map((partition) => ({ op: 'getData', path: statePath(partition) }) as const),
  );
  const states = new Map<Partition, LeaderAndIsr>();
  for (const [at, answer] of answers.entries()) {
    const stored = isZkFailure(answer) ? undefined : decodePartitionState(answer.data);
    if (stored === undefined || stored.controllerEpoch > control.epoch || isZkFailure(answer)) continue;
    states.set(partitions[at]!, { ...stored, partitionEpoch: answer.stat.version });
  }
  return states;
}

/**
 * Reloads the states of these partitions from ZooKeeper. A partition whose znode `readStates` leaves out
 * keeps its state in memory.
 */
export function* refreshStates(control: Control, partitions: readonly Partition[]): Steps<void> {
  for (const [partition, state] of yield* readStates(control, partitions))
    control.cluster.setLeaderAndIsr(partition, state);
}

export interface WrittenStates {
  readonly written: ReadonlySet<Partition>;
  /** Changed by others since they were read. */
  readonly stale: readonly Partition[];
}

/**
 * Writes each state if its znode still has the partition epoch of the state. Written states also replace
 * those in memory. A partition whose write fails for another reason is neither `written` nor `stale`.
 */
export function* writeStates(
  control: Control,
  states: ReadonlyMap<Partition, LeaderAndIsr>,
): Steps<WrittenStates> {
  const { epoch, cluster } = control;
  const changes = [...states].map(([partition, state]) => ({
    partition,
    state: { ...state, controllerEpoch: epoch },
  }));
  const answers = yield* writeAll(
    control,
    changes.map(({ partition, state }) => {
      const data = encodePartitionState(state);
      // Without the version this write could bring back a replica that the leader has just removed from the
      // ISR. STM-005
      return { op: 'setData', path: statePath(partition), data, version: state.partitionEpoch } as const;
    }),
  );

  const written = new Set<Partition>();
  const stale: Partition[] = [];
  for (const [at, answer] of answers.entries()) {
    const { partition, state } = changes[at]!;
    if (!isZkFailure(answer)) {
      cluster.setLeaderAndIsr(partition, { ...state, partitionEpoch: answer.stat.version });
      written.add(partition);
    } else if (answer.failed === 'bad-version') stale.push(partition);
  }
  return { written, stale };
}

/**
 * Creates the state znodes of new partitions with their parents, and returns the partitions that now have a
 * state. It also sets the states in memory, and adopts that of a znode that exists already.
 */
export function* createStates(
  control: Control,
  states: ReadonlyMap<Partition, LeaderAndIsr>,
): Steps<ReadonlySet<Partition>> {
  const partitions = [...states.keys()];
  const topics = new Set(partitions.map(({ topic }) => topic.name));
  yield* writeAll(
    control,
    [...topics].map((name) => createRequest(partitionsPath(name), null)),
  );
  yield* writeAll(
    control,
    partitions.map(({ topic, number }) => createRequest(partitionPath(topic.name, number), null)),
  );
  const answers = yield* writeAll(
    control,
    [...states].map(([partition, state]) => createRequest(statePath(partition), encodePartitionState(state))),
  );

  const existing: Partition[] = [];
  for (const [at, answer] of answers.entries()) {
    const partition = partitions[at]!;
    if (!isZkFailure(answer)) control.cluster.setLeaderAndIsr(partition, states.get(partition)!);
    // Created before the connection was lost.
    else if (answer.failed === 'node-exists') existing.push(partition);
  }
  yield* refreshStates(control, existing);
  return new Set(partitions.filter(({ leaderAndIsr }) => leaderAndIsr !== undefined));
}

/** The request that creates a persistent znode. */
const createRequest = (path: string, data: Uint8Array | null) =>
  ({ op: 'create', path, data, mode: 'persistent' }) as const;
