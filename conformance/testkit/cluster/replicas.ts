/**
 * Partitions with several replicas: their state in Metadata, and a reader that follows elections like common
 * clients.
 *
 * Errors  `until…` ends the case after a timeout: it fails the requirement that promises the state, and is
 *         otherwise inconclusive. `eventual…` returns the last state for the check that follows.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import {
  LEADER_NOT_AVAILABLE,
  NONE,
  UNKNOWN_TOPIC_OR_PARTITION,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import { unexpected } from '../../driver/endings.ts';
import type { Awaited, CheckedWait } from '../../driver/waits.ts';
import { preparation, promised } from '../../driver/waits.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { contents } from '../records/batches.ts';
import { logStartOf } from '../records/fetches.ts';
import { backgroundTimeoutMs } from './background-timeout.ts';
import { metadataRequest, topicNamed } from './metadata.ts';

/** A partition in a Metadata response. Lists of brokers are sorted, except `replicas`. */
export interface PartitionState {
  readonly errorCode: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly offline: readonly number[];
}

/**
 * Sorts broker ids, as a `PartitionState` has them. The first node of a cluster need not have the lowest one.
 */
export const sortedIds = (ids: unknown): number[] => [...(ids as readonly number[])].sort((a, b) => a - b);

/** How long Metadata is repeated while the broker cannot describe a topic yet. */
const undescribedMs = 500;

/**
 * Returns the leader, epoch, replicas and ISR of a partition from Metadata. With a `connection` it asks that
 * broker.
 */
export async function partitionState(
  client: Client,
  topic: string,
  { partition = 0, connection = client as Pick<Connection, 'call' | 'request'> } = {},
): Promise<PartitionState> {
  const version = client.version('Metadata', 12);
  const ask = async () =>
    topicNamed(await connection.call('Metadata', version, metadataRequest(version, [topic])), topic);
  let found = await ask();
  if (found?.errorCode === LEADER_NOT_AVAILABLE && found.partitions.length === 0)
    found = await client.within(undescribedMs, ask, (each) => each?.errorCode !== LEADER_NOT_AVAILABLE);

  const row = found?.partitions.find(({ partitionIndex }) => partitionIndex === partition);
  if (!row)
    return {
      errorCode: UNKNOWN_TOPIC_OR_PARTITION,
      leader: -1,
      leaderEpoch: -1,
      replicas: [],
      isr: [],
      offline: [],
    };
  return {
    errorCode: row.errorCode,
    leader: row.leaderId,
    leaderEpoch: row.leaderEpoch ?? -1,
    replicas: row.replicaNodes,
    isr: sortedIds(row.isrNodes),
    offline: sortedIds(row.offlineReplicas ?? []),
  };
}

/** Returns the sorted ids of the brokers in Metadata. */
export async function listedBrokers(client: Client): Promise<number[]> {
  const body = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
  return sortedIds(body.brokers.map(({ nodeId }) => nodeId));
}

/** Describes a wait that a requirement promises, or without one a wait that only prepares the case. */
export const awaitedAs = (what: string, promisedBy?: RequirementId): Awaited =>
  promisedBy === undefined ? preparation(what) : promised(promisedBy, what);

/**
 * Polls the ids of the brokers in Metadata until `isDone` holds or the time is up, and returns the last ones.
 */
export const eventualBrokers = async (
  client: Client,
  isDone: (ids: number[]) => boolean,
  limits?: CheckedWait,
): Promise<number[]> => await client.eventually(async () => await listedBrokers(client), isDone, limits);

/** Waits until Metadata lists a broker that was started again. */
export const untilListed = async (
  client: Client,
  broker: number,
  promisedBy: RequirementId = 'GUA-008',
): Promise<number[]> =>
  await client.waitFor(
    promised(promisedBy, `broker ${broker} in Metadata`),
    async () => await listedBrokers(client),
    (ids) => ids.includes(broker),
  );

type Condition = (state: PartitionState) => boolean;

/** Returns the condition that the ISR consists of exactly these brokers. */
export const hasIsr =
  (brokers: readonly number[]): Condition =>
  ({ isr }) =>
    isr.join() === sortedIds(brokers).join();

/** Polls partition 0 until `isDone` holds or the time is up, and returns its last state. */
export const eventualPartition = async (
  client: Client,
  topic: string,
  isDone: Condition,
  limits?: CheckedWait,
): Promise<PartitionState> =>
  await client.eventually(async () => await partitionState(client, topic), isDone, limits);

/** Polls partition 0 until it has this ISR or the time is up, and returns its last state. */
export const eventualIsr = async (
  client: Client,
  topic: string,
  brokers: readonly number[],
): Promise<PartitionState> => await eventualPartition(client, topic, hasIsr(brokers));

/** Waits for a state of partition 0. */
export const untilPartition = async (
  client: Client,
  topic: string,
  isDone: Condition,
  awaited = preparation(`a state of ${topic}-0`),
): Promise<PartitionState> =>
  await client.waitFor(awaited, async () => await partitionState(client, topic), isDone);

/**
 * Waits until exactly these brokers are in the ISR of partition 0. They must be running, and the other
 * replicas must be lost or stopped. A timeout fails `promisedBy`, by default ISR-008 or GUA-064.
 */
export async function untilInSync(
  client: Client,
  topic: string,
  brokers: readonly number[],
  promisedBy?: RequirementId,
): Promise<PartitionState> {
  let hasOthers = false;
  const awaited: Awaited = {
    what: `the ISR [${brokers.join(', ')}]`,
    get promisedBy() {
      return promisedBy ?? (hasOthers ? 'ISR-008' : 'GUA-064');
    },
  };
  const isDone: Condition = (state) => {
    hasOthers = state.isr.some((id) => !brokers.includes(id));
    return hasIsr(brokers)(state);
  };
  return await untilPartition(client, topic, isDone, awaited);
}

/** Waits until all replicas of partition 0 are in the ISR, wherever the cluster has placed them. */
export const untilAllInSync = async (client: Client, topic: string): Promise<PartitionState> =>
  await untilPartition(
    client,
    topic,
    (state) => state.replicas.length > 0 && hasIsr(state.replicas)(state),
    promised('GUA-064', `all replicas of ${topic}-0 in the ISR`),
  );

/** Waits until one of these brokers leads partition 0, for longer if the subject states a slow failover. */
export const untilLeader = async (
  { client, cluster }: Pick<CaseContext, 'client' | 'cluster'>,
  topic: string,
  brokers: readonly number[],
  promisedBy?: RequirementId,
): Promise<PartitionState> =>
  await client.waitFor(
    awaitedAs(`the leader ${brokers.join(' or ')}`, promisedBy),
    async () => await partitionState(client, topic),
    ({ leader }) => brokers.includes(leader),
    { timeoutMs: Math.max(90_000, backgroundTimeoutMs(cluster.waits.failoverMs)) },
  );

/** Waits until the broker behind the connection knows this leader of partition 0, by default any. */
export const untilLeaderKnown = async (
  client: Client,
  connection: Connection,
  topic: string,
  leader?: number,
): Promise<PartitionState> =>
  await client.waitFor(
    preparation(`the leader of ${topic}-0 in the Metadata of one broker`),
    async () => await partitionState(client, topic, { connection }),
    (state) => (leader === undefined ? state.leader !== -1 : state.leader === leader),
  );

/**
 * Reads partition 0 up to this offset, from its leader or over the given connection, and retries after
 * retriable errors. The case checks the result.
 */
export async function readUpTo(
  client: Client,
  topic: string,
  endOffset: bigint,
  { connection, from = 0n }: { readonly connection?: Connection; readonly from?: bigint } = {},
): Promise<ParsedBatch[]> {
  const batches: ParsedBatch[] = [];
  let next = from;
  const fetchMore = async (): Promise<void> => {
    const options = { maxWaitMs: 100, ...(connection ? { connection } : {}) };
    const answer = await client.fetch(topic, 0, next, options);
    if (answer.errorCode !== NONE && !isRetriable(answer.errorCode))
      unexpected('fetch-error', `Fetch at offset ${next} returned ${errorName(answer.errorCode)}`);
    batches.push(...answer.batches);
    const last = answer.batches.at(-1);
    if (last) next = last.baseOffset + BigInt(last.lastOffsetDelta) + 1n;
  };
  const fetchAvailable = async (): Promise<bigint> => {
    while (next < endOffset) {
      const before = next;
      await fetchMore();
      if (next <= before) break;
    }
    return next;
  };
  await client.eventually(fetchAvailable, (offset) => offset >= endOffset);
  return batches;
}

/** Sends DeleteRecords for partition 0 to its leader. */
export async function deleteAtLeader(
  client: Client,
  topic: string,
  offset: bigint,
  timeoutMs = 30_000,
): Promise<{ readonly errorCode: number; readonly lowWatermark: bigint }> {
  const { leader } = await untilPartition(client, topic, (state) => state.leader !== -1);
  const connection = await client.connect(leader);
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }];
  const version = client.version('DeleteRecords');
  const answer = await connection.call(
    'DeleteRecords',
    version,
    { topics, timeoutMs },
    { timeoutMs: 60_000 },
  );
  const [partition] = answer.topics[0]!.partitions;
  return { errorCode: partition!.errorCode, lowWatermark: partition!.lowWatermark };
}

/** Waits until the leader of partition 0 has applied a DeleteRecords that waits for its followers. */
export const untilLogStart = async (client: Client, topic: string, offset: bigint): Promise<unknown> =>
  await client.waitFor(
    preparation('the new log start offset at the leader'),
    async () => await logStartOf(client, topic, offset),
    (logStartOffset) => logStartOffset === offset,
  );

/** The values of records, in order. */
export const recordValues = (batches: readonly ParsedBatch[]): (string | null)[] =>
  contents(batches).map(({ value }) => value);
