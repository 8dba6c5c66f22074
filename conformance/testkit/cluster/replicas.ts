/**
 * Partitions with several replicas: their state in Metadata, and a reader that follows elections like common clients.
 *
 * Errors  waits count answered requests, not time, so that a busy machine gets more of it. They return the last state, which the case checks.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import type { Client, Connection } from '../../driver/client.ts';
import { unexpected } from '../../driver/endings.ts';
import { isRetriable } from '../../driver/retriable-errors.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import { contents } from '../records/batches.ts';
import { byName, topicNamed } from './metadata.ts';

const mostLooks = 900;

/** A partition in a Metadata response. Lists of brokers are sorted, except `replicas`. */
export interface PartitionState {
  readonly errorCode: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly offline: readonly number[];
}

/** Broker ids as they stand in a `PartitionState`. The first node of a cluster need not have the lowest one. */
export const sorted = (ids: unknown): number[] => [...(ids as readonly number[])].sort((a, b) => a - b);

/** The partition as one broker describes it, by default the one that the client uses. */
export async function partitionState(
  client: Client,
  topic: string,
  { partition = 0, connection = client as Pick<Connection, 'call' | 'request'> } = {},
): Promise<PartitionState> {
  const version = client.version('Metadata', 12);
  const found = topicNamed(await connection.call('Metadata', version, byName(version, [topic])), topic);
  const rows = (found?.partitions ?? []) as readonly Tree[];
  const row = rows.find(({ partitionIndex }) => partitionIndex === partition);
  if (!row) return { errorCode: 3, leader: -1, leaderEpoch: -1, replicas: [], isr: [], offline: [] };
  return {
    errorCode: row.errorCode as number,
    leader: row.leaderId as number,
    leaderEpoch: (row.leaderEpoch ?? -1) as number,
    replicas: row.replicaNodes as readonly number[],
    isr: sorted(row.isrNodes),
    offline: sorted(row.offlineReplicas ?? []),
  };
}

/** The ids of the brokers in Metadata, sorted. */
export async function listedBrokers(client: Client): Promise<number[]> {
  const body = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
  return sorted(body.brokers.map(({ nodeId }) => nodeId));
}

/** Waits for a state of partition 0, and returns the last one. */
export const untilPartition = async (
  client: Client,
  topic: string,
  isWanted: (state: PartitionState) => boolean,
): Promise<PartitionState> =>
  await client.eventually(async () => await partitionState(client, topic), isWanted);

/** Waits until exactly these brokers are in the ISR. */
export const untilInSync = async (
  client: Client,
  topic: string,
  brokers: readonly number[],
): Promise<PartitionState> =>
  await untilPartition(client, topic, ({ isr }) => isr.join() === sorted(brokers).join());

/** Reads partition 0 up to this offset, from its leader or over the given connection, and asks again after retriable errors. */
export async function readUpTo(
  client: Client,
  topic: string,
  endOffset: bigint,
  { connection, from = 0n }: { readonly connection?: Connection; readonly from?: bigint } = {},
): Promise<ParsedBatch[]> {
  const batches: ParsedBatch[] = [];
  let next = from;
  for (let looks = 0; next < endOffset && looks < mostLooks; looks++) {
    const options = { maxWaitMs: 100, ...(connection ? { connection } : {}) };
    const answer = await client.fetch(topic, 0, next, options);
    if (answer.errorCode !== 0 && !isRetriable(answer.errorCode))
      unexpected('fetch-error', `Fetch at offset ${next} answered ${errorName(answer.errorCode)}`);
    batches.push(...answer.batches);
    const last = answer.batches.at(-1);
    if (last) next = last.baseOffset + BigInt(last.lastOffsetDelta) + 1n;
  }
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

/** The values of records, in order. */
export const valuesOf = (batches: readonly ParsedBatch[]): (string | null)[] =>
  contents(batches).map(({ value }) => value);
