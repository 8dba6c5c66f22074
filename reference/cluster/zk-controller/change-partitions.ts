/**
 * Moves partitions to another state: new ones get their first leader, others a new one.
 *
 * Shape   steps. The brokers are notified of all partitions of a call in one batch.
 * Errors  changes that the table of states does not have are ignored, and partitions without a possible
 *         leader stay as they are.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/PartitionStateMachine.scala#ZkPartitionStateMachine
 */
import { storedValue } from '../../core/config/topic-config.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeConfig } from '../../zookeeper/znodes/config.ts';
import { configPath } from '../../zookeeper/znodes/paths.ts';
import { ControlBatch } from '../control-requests/control-batch.ts';
import { isAtLeast } from '../control-requests/request-versions.ts';
import type { LeaderAndIsr, Partition } from '../state-machines/cluster-state.ts';
import { type ElectionKind, elect } from '../state-machines/elections.ts';
import { type PartitionState, partitionStatesBefore } from '../state-machines/transitions.ts';
import type { Control } from './control.ts';
import { createStates, readStates, writeStates } from './state-znodes.ts';
import { askAll, type Steps } from './steps.ts';

/** Whether the state machine lets the partition move to `state`. */
const mayBecome = (state: PartitionState, { state: before }: Partition): boolean =>
  partitionStatesBefore[state].includes(before); // STM-001

/** Moves the partitions to `state` in the controller's memory, where the state machine allows it. */
export function setPartitionStates(
  { cluster }: Control,
  partitions: readonly Partition[],
  state: Exclude<PartitionState, 'OnlinePartition'>,
): void {
  for (const partition of partitions)
    if (mayBecome(state, partition)) cluster.setPartitionState(partition, state);
}

/**
 * Gives new partitions their first leader, runs an election for the others, and notifies the brokers. Returns
 * the partitions whose election succeeded, without the new ones.
 */
export function* bringOnline(
  control: Control,
  partitions: readonly Partition[],
  kind: ElectionKind = 'offline',
): Steps<ReadonlySet<Partition>> {
  const valid = partitions.filter((partition) => mayBecome('OnlinePartition', partition));
  const batch = new ControlBatch(control);
  const created = valid.filter(({ state }) => state === 'NewPartition');
  const led = valid.filter(({ state }) => state !== 'NewPartition');
  yield* initializePartitions(control, created, batch);
  const elected = yield* electLeaders(control, led, kind, batch);
  batch.send();
  return elected;
}

/**
 * Creates the state znodes of new partitions, with the online replicas as ISR and the first of them as
 * leader, and adds LeaderAndIsr to the batch. A partition without an online replica stays new.
 * @requirement STM-003 STM-004
 */
function* initializePartitions(
  control: Control,
  partitions: readonly Partition[],
  batch: ControlBatch,
): Steps<void> {
  const { cluster, epoch } = control;
  const states = new Map<Partition, LeaderAndIsr>();
  for (const partition of partitions) {
    const isr = partition.assignment.replicas.filter((id) => cluster.isOnline(id, partition));
    const [leader] = isr;
    if (leader === undefined) continue;
    const start = { leaderEpoch: 0, partitionEpoch: 0, controllerEpoch: epoch, isRecovering: false };
    states.set(partition, { leader, isr, ...start });
  }
  if (states.size === 0) return;

  for (const partition of yield* createStates(control, states)) {
    cluster.setPartitionState(partition, 'OnlinePartition');
    batch.leaderAndIsr(partition.leaderAndIsr!.isr, partition, true);
  }
}

/**
 * Elects leaders, writes them to the state znodes, and adds LeaderAndIsr to the batch. It repeats an election
 * whose znode has changed meanwhile, and returns the partitions that got a leader.
 */
function* electLeaders(
  control: Control,
  partitions: readonly Partition[],
  kind: ElectionKind,
  batch: ControlBatch,
): Steps<ReadonlySet<Partition>> {
  const { cluster } = control;
  const elected = new Set<Partition>();
  let remaining = partitions;
  while (remaining.length > 0) {
    const before = yield* readStates(control, remaining);
    const unclean = kind === 'offline' ? yield* uncleanTopics(control, before) : new Set<string>();
    const elections = [...before].map(([partition, state]) => {
      const isUnclean = unclean.has(partition.topic.name);
      return { partition, ...elect(isUnclean ? 'unclean' : kind, partition, state, cluster) };
    });

    const states = new Map(
      elections.flatMap((election) =>
        election.elected === undefined
          ? []
          : [[election.partition, withSupportedRecoveryState(control, election.elected)]],
      ),
    );
    const { written, stale } = yield* writeStates(control, states);

    for (const { partition, recipients } of elections) {
      if (!written.has(partition)) continue;
      elected.add(partition);
      cluster.setPartitionState(partition, 'OnlinePartition');
      batch.leaderAndIsr(recipients, partition);
    }
    remaining = stale;
  }
  return elected;
}

/**
 * Clears `isRecovering` if inter.broker.protocol.version is below 3.2, whose brokers do not know leaders that
 * recover (KIP-704).
 */
function withSupportedRecoveryState({ config }: Control, state: LeaderAndIsr): LeaderAndIsr {
  const version = config().text('inter.broker.protocol.version') ?? '';
  return isAtLeast(version, '3.2-IV0') ? state : { ...state, isRecovering: false };
}

/**
 * Reads from ZooKeeper which topics allow an unclean election, among those that have a partition without a
 * live in-sync replica.
 */
function* uncleanTopics(
  { cluster, config }: Control,
  states: ReadonlyMap<Partition, LeaderAndIsr>,
): Steps<ReadonlySet<string>> {
  const lost = [...states].filter(
    ([partition, { isr }]) => !isr.some((id) => cluster.isOnline(id, partition)),
  );
  const names = [...new Set(lost.map(([{ topic }]) => topic.name))];
  const answers = yield* askAll(
    names.map((name) => ({ op: 'getData', path: configPath('topics', name) }) as const),
  );

  const isUnclean = (_: string, at: number): boolean => {
    const answer = answers[at]!;
    const settings = isZkFailure(answer) ? undefined : decodeConfig(answer.data);
    const name = 'unclean.leader.election.enable';
    return (storedValue(settings ?? new Map(), name, config()) ?? config().value(name)) === true;
  };
  return new Set(names.filter(isUnclean));
}
