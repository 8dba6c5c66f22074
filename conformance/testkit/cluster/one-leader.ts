/**
 * A request about several partitions needs one leader for all of them. These functions create such
 * partitions, also on a cluster that places the partitions itself.
 */
import type { CaseContext } from '../../case.ts';
import { leaderErrors } from '../../driver/client/retriable-errors.ts';
import { preparation } from '../../driver/waits.ts';
import { Brokers } from './brokers.ts';
import { createTopic } from './durable-topics.ts';

const mostMisses = 24;

export interface LedTogether {
  readonly topicId: string;
  /** The other partitions that the leader of partition 0 leads. */
  readonly others: readonly number[];
}

export interface LedPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** Creates a topic with so many partitions that an even placement gives `count` of them to each broker. */
export async function createWithOneLeader(
  { client, cluster, untestable }: CaseContext,
  topic: string,
  count: number,
): Promise<LedTogether> {
  const partitions = client.versions('CreateTopics') ? count * cluster.nodes.length : count;
  const { topicId } = await client.createTopic(topic, { partitions, mayHaveMore: true });
  const leader = await client.leaderOf(topic, 0);
  const others: number[] = [];
  for (let index = 1; index < partitions && others.length < count - 1; index++)
    if ((await client.leaderOf(topic, index)) === leader) others.push(index);
  if (others.length < count - 1) untestable(`the case needs ${count} partitions with one leader`);
  return { topicId, others };
}

/**
 * Lets the cluster place a topic, and returns `count` partitions that one node serves. Behind a proxy they
 * may be on several brokers, which a manual assignment would prevent.
 */
export async function createForOneNode(
  context: CaseContext,
  topic: string,
  count: number,
): Promise<{ node: number; partitions: number[] }> {
  const { client, cluster } = context;
  // However they are placed, some node gets enough of so many.
  const total = (count - 1) * cluster.nodes.length + 1;
  if (cluster.nodes.length === 1) await client.createTopic(topic, { partitions: total });
  else await createTopic(new Brokers(context), { name: topic, partitions: total, replicationFactor: 1 });
  const led = new Map<number, number[]>();
  for (let index = 0; ; index++) {
    const node = await client.leaderOf(topic, index);
    await client.waitFor(
      preparation(`a leader that serves ${topic}-${index}`),
      async () => await client.fetch(topic, index, 0n, { maxWaitMs: 0 }),
      ({ errorCode }) => !leaderErrors.has(errorCode),
    );
    const partitions = [...(led.get(node) ?? []), index];
    if (partitions.length === count) return { node, partitions };
    led.set(node, partitions);
  }
}

/**
 * Creates topics until one broker leads `partitions` partitions in each of `count` topics, and returns these.
 */
export async function createOnOneLeader(
  { client, cluster, topicName }: Pick<CaseContext, 'client' | 'cluster' | 'topicName'>,
  count: number,
  partitions: number,
): Promise<LedPartitions[]> {
  const total = partitions * cluster.nodes.length;
  const byLeader = new Map<number, LedPartitions[]>();

  // In each topic some broker leads enough partitions, so the loop ends.
  for (let number = 1; ; number++) {
    const topic = topicName(`t${number}`);
    await client.createTopic(topic, { partitions: total, mayHaveMore: true });
    const leaders: number[] = [];
    for (let index = 0; index < total; index++) leaders.push(await client.leaderOf(topic, index));

    for (const leader of new Set(leaders)) {
      const own = leaders.flatMap((each, index) => (each === leader ? [index] : []));
      if (own.length < partitions) continue;
      const led = [...(byLeader.get(leader) ?? []), { topic, partitions: own.slice(0, partitions) }];
      if (led.length === count) return led;
      byLeader.set(leader, led);
    }
  }
}

/**
 * Creates a topic with one partition for each suffix, all with one leader. It tries other names if necessary.
 */
export async function createLedTogether<const Suffixes extends readonly string[]>(
  { client, topicName, untestable }: Pick<CaseContext, 'client' | 'topicName' | 'untestable'>,
  suffixes: Suffixes,
): Promise<{ [At in keyof Suffixes]: string }> {
  const topics: string[] = [];
  let firstLeader: number | undefined;

  for (let misses = 0; topics.length < suffixes.length;) {
    if (misses === mostMisses) untestable(`the case needs ${suffixes.length} topics with one leader`);
    const topic = topicName(`${suffixes[topics.length]}${misses || ''}`);
    await client.createTopic(topic);

    const leader = await client.leaderOf(topic);
    firstLeader ??= leader;
    if (leader === firstLeader) topics.push(topic);
    else misses++;
  }
  return topics as { [At in keyof Suffixes]: string };
}
