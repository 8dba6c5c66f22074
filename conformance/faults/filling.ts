/**
 * Fills the topics before a test injects a fault, so that the fault has something to destroy. It creates a
 * topic for each `State`, which is a kind of partition such as compacted or transactional. Then it chooses
 * the victim, the broker that gets the fault, and writes the first records.
 */

import type { PartitionView } from '../testkit/cluster/durable-topics.ts';
import { controllerAmong } from './injection/controllers.ts';
import { advance, openTransactions } from './workload/client-work.ts';
import type { State } from './workload/state.ts';
import type { StateTopic, TopicShape } from './workload/topics.ts';
import type { Workload } from './workload/workload.ts';

/** The broker that gets the fault, and a second one, which leads partitions that the first follows. */
export interface Roles {
  readonly victim: number;
  readonly other: number;
}

/** The longest acceptable time for writing one batch to each partition. */
const longestWriteMs = 300;
const fewestLogs = 6;

/**
 * Creates the topics, and writes to one partition of each that the victim leads, and to one that it follows.
 * `isController` says whether the victim should be the active controller.
 */
export async function fillStates(
  workload: Workload,
  wanted: readonly State[],
  isController: boolean | undefined,
): Promise<Roles> {
  const topics = await createStates(workload, wanted);
  const roles = await chooseRoles(workload, topics[0]!.partitions, isController);
  for (const topic of topics)
    for (const view of partitionsFor(roles, topic.partitions)) workload.add(topic, view);
  await writeFirstRecords(workload, roles.victim);
  return roles;
}

/**
 * Creates a topic for each state, with enough partitions for each order of two brokers. `first` is the state
 * without which the workload cannot go on.
 */
export async function createStates(
  workload: Workload,
  wanted: readonly State[],
  first: State = wanted[0]!,
): Promise<StateTopic[]> {
  const isReplicated = first.replicas > 1;
  const shapeOf = ({ replicas }: State): TopicShape => ({
    // Three brokers give six pairs of a leader and one follower, or three leaders with two followers.
    partitions: isReplicated ? (replicas === 2 ? 6 : 3) : 1,
    replicationFactor: isReplicated ? replicas : workload.context.client.replicationFactor,
  });
  return await workload.topics.create(wanted, shapeOf, first);
}

/**
 * Chooses the victim among the leaders of these partitions: the first one that is or is not the controller,
 * as wanted, or else the first one.
 */
export async function chooseRoles(
  workload: Workload,
  partitions: readonly Pick<PartitionView, 'leader'>[],
  isController: boolean | undefined,
): Promise<Roles> {
  const { running } = workload.brokers;
  const leaders = partitions.map(({ leader }) => leader).filter((node) => running.includes(node));
  const hasChoice = isController !== undefined && workload.context.cluster.controllers.length === 0;
  const controller = hasChoice ? await controllerAmong(workload, running) : undefined;
  const wanted = leaders.filter((node) => (node === controller) === isController).slice(0, 1);

  const [victim, other] = [...new Set([...wanted, ...leaders, ...running])] as [number, number];
  return { victim, other };
}

/** Selects a partition that the victim leads, and one that it follows, if the topic has them. */
export function partitionsFor<View extends Pick<PartitionView, 'leader' | 'replicas'>>(
  { victim, other }: Roles,
  partitions: readonly View[],
): View[] {
  const find = (leader: number, follower: number): View | undefined =>
    partitions.find((one) => one.leader === leader && one.replicas.includes(follower));
  const led = find(victim, other) ?? find(victim, victim) ?? partitions[0]!;
  return [...new Set([led, find(other, victim) ?? led])];
}

/**
 * Writes segments, transactions and a commit to new topics. The clients get their coordinators on this
 * broker.
 */
export async function writeFirstRecords(workload: Workload, coordinator: number): Promise<void> {
  await workload.plain.write(workload.logs[0]!, 1);
  await workload.attemptOrKeepPlain('first records', async () => {
    await dropLogsIfSlow(workload);
    await workload.openClients(coordinator);
    await openTransactions(workload);
    await advance(workload, workload.intact, true);
  });
}

/**
 * Measures a write to all partitions, and keeps only the first ones if that is slow. The test of one fault
 * makes about a hundred such writes.
 */
async function dropLogsIfSlow({ context, plain, logs }: Workload): Promise<void> {
  const { client } = context;
  let fastestMs = Number.POSITIVE_INFINITY;
  for (let count = 0; count < 4 && fastestMs > longestWriteMs; count++) {
    const { monotonicMs } = await client.now();
    await plain.writeAll(logs, 1);
    fastestMs = Math.min(fastestMs, (await client.now()).monotonicMs - monotonicMs);
  }
  if (fastestMs <= longestWriteMs || client.clock !== 'real') return;
  const { length } = logs;
  const dropped = logs.splice(Math.max(fewestLogs, Math.floor((length * longestWriteMs) / fastestMs)));
  if (dropped.length > 0)
    context.noteGap('time', `${dropped.length} of ${length} partitions, because writes are slow`, []);
}
