/**
 * Fills logs for Fetch cases, builds Fetch requests for several partitions, and reads their responses.
 *
 * Units   sizes are bytes; waits are milliseconds of the subject's clock.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { FetchResponse } from '../../../spec/protocol/generated/message-types.ts';
import type { Client, FetchResult } from '../../driver/client/client.ts';
import { fetchBody } from '../../driver/client/data-requests.ts';
import { lastOffset, type ParsedBatch, parseBatches, type RecordSpec } from '../../wire/batch.ts';
import type { RequestOf } from '../../wire/messages.ts';
import { wallClock } from './appends.ts';
import { batch, records } from './batches.ts';

/**
 * Produces `batches` batches of `recordsEach` records of about `valueBytes` bytes; returns the bytes as sent,
 * one batch each.
 */
export async function fillPartition(
  client: Client,
  topic: string,
  shape: { batches: number; recordsEach: number; valueBytes?: number },
): Promise<Uint8Array[]> {
  const now = await wallClock(client);
  const sent: Uint8Array[] = [];
  for (let i = 0; i < shape.batches; i++) {
    const bytes = batch(records(shape.recordsEach, now, `${i}-`.padEnd(shape.valueBytes ?? 1, 'x')));
    await client.store(topic, 0, bytes);
    sent.push(bytes);
  }
  return sent;
}

/**
 * Writes batches of different sizes to partition 0, whose timestamps rise with steps back, as with several
 * producers. Returns the batches.
 */
export async function fillUnevenly(client: Client, topic: string, batches: number): Promise<Uint8Array[]> {
  const now = await wallClock(client);
  const sent: Uint8Array[] = [];
  for (let i = 0; i < batches; i++) {
    const at = now - BigInt((batches - i) * 1_000) + BigInt(((i * 7) % 5) * 1_500);
    const records: RecordSpec[] = Array.from({ length: 1 + (i % 3) }, (_, place) => ({
      key: 'k',
      value: 'v'.repeat(20 + ((i * 37 + place) % 150)),
      timestamp: at - BigInt(place * 300),
    }));
    sent.push(batch(records));
    await client.store(topic, 0, sent.at(-1)!);
  }
  return sent;
}

/** Returns the offsets of all records in a response. */
export const offsetsInResponse = (result: Pick<FetchResult, 'batches'>): bigint[] =>
  result.batches.flatMap((one) => one.records.map((record) => record.offset));

/** Returns the offsets of the records in one partition of a Fetch response. */
export const offsetsInPartition = (row: Pick<FetchResponse.PartitionData, 'records'> | undefined): bigint[] =>
  offsetsInResponse({ batches: row?.records ? parseBatches(row.records, { tolerant: true }) : [] });

/**
 * Where a consumer continues after a Fetch at `from` that begins with this batch, wherever the broker cuts
 * its batches. It is `from` if the batch contains that offset, and otherwise its base offset.
 */
export const continuesAt = (first: ParsedBatch | undefined, from: bigint): bigint | undefined =>
  first && first.baseOffset <= from && from <= lastOffset(first) ? from : first?.baseOffset;

/** The offset after the last complete batch of a response, or `from` if there is none. */
export const nextOffset = (result: FetchResult, from: bigint): bigint =>
  result.batches.length === 0 ? from : lastOffset(result.batches.at(-1)!) + 1n;

/** The partitions in a Fetch response for one topic, by index. */
export const fetchedPartitions = ({ responses }: FetchResponse): Map<number, FetchResponse.PartitionData> =>
  new Map(responses.flatMap(({ partitions }) => partitions).map((row) => [row.partitionIndex, row]));

/** A Fetch request for several partitions of one topic, in this order. */
export function fetchRequestFor(
  version: number,
  topic: { readonly name: string; readonly id: string },
  partitions: readonly { index: number; offset: bigint; maxBytes?: number }[],
  limits: { maxWaitMs?: number; minBytes?: number; maxBytes?: number } = {},
): RequestOf<'Fetch'> {
  const one = fetchBody(version, { topic: topic.name, id: topic.id, partition: 0, offset: 0n, ...limits });
  const [first] = one.topics!;
  const [template] = first!.partitions!;
  const all = partitions.map(({ index, offset, maxBytes }) => ({
    ...template!,
    partition: index,
    fetchOffset: offset,
    ...(maxBytes === undefined ? {} : { partitionMaxBytes: maxBytes }),
  }));
  return { ...one, topics: [{ ...first!, partitions: all }] };
}

/**
 * The log start offset of partition 0, which is at most `offset`. If Fetch does not name it, it is the lowest
 * offset that is served.
 */
export async function logStartOf(
  client: Client,
  topic: string,
  offset: bigint,
  options: Parameters<Client['fetch']>[3] = {},
): Promise<bigint> {
  const { errorCode, logStartOffset } = await client.fetch(topic, 0, offset, { ...options, maxWaitMs: 0 });
  if (errorCode !== NONE || logStartOffset !== -1n) return logStartOffset;
  const lower = offset > 0n ? await logStartOf(client, topic, offset - 1n, options) : -1n;
  return lower === -1n ? offset : lower;
}
