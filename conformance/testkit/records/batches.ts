/**
 * Builds record batches for cases, and converts stored records for comparisons.
 *
 * Shape   `batch(records(3, now), { producerId: 7n })`. The second argument sets header fields; length and
 *         checksum are computed by default.
 * Units   timestamps are milliseconds since 1970 on the subject's clock, so that retention does not delete
 *         the records.
 */

import { unknownOption } from '../../../spec/protocol/similar-name.ts';
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { zstdApis } from '../../driver/subject/ranges.ts';
import { type BatchSpec, buildBatch, type ParsedBatch, type RecordSpec } from '../../wire/batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { type Codec, codecNames } from '../../wire/compression.ts';
import { labelledRecord, labelOf } from '../../wire/labels.ts';
import { buildLegacyMessage } from '../../wire/legacy.ts';

export type { Codec } from '../../wire/compression.ts';

export const codecs: readonly Codec[] = codecNames;

/**
 * Makes `count` records for `batch`. They have the key `k`, the values `v0`, `v1` and so on, and timestamps
 * one millisecond apart up to `newest`. `prefix` replaces the `v`.
 *
 * @example
 * ```ts
 * await client.store(topic, 0, batch(records(3, await wallClock(client))));
 * ```
 */
export function records(count: number, newest: bigint, prefix = 'v'): RecordSpec[] {
  return Array.from({ length: count }, (_, index) => ({
    key: 'k',
    value: `${prefix}${index}`,
    timestamp: newest - BigInt(count - 1 - index),
  }));
}

/**
 * One batch of format 2 with these records. Their strings are labels, which get bytes that are not text
 * (wire/labels.ts).
 */
export const batch = (content: readonly RecordSpec[], spec: BatchSpec = {}): Uint8Array =>
  textBatch(content.map(labelledRecord), spec);

/**
 * Builds one batch of format 2 whose strings are plain UTF-8, for records that other code than the test kit
 * reads.
 */
export const textBatch = (content: readonly RecordSpec[], spec: BatchSpec = {}): Uint8Array =>
  buildBatch({ records: content, ...spec });

/**
 * Builds a batch with labels, or with plain text if the client writes text, as in cases for clients and
 * users' own cases.
 */
export const batchFor = (client: Client, content: readonly RecordSpec[], spec?: BatchSpec): Uint8Array =>
  client.writesText ? textBatch(content, spec) : batch(content, spec);

const specFields: readonly (keyof BatchSpec)[] = [
  'records',
  'recordsBytes',
  'payload',
  'codec',
  'timestampType',
  'transactional',
  'control',
  'baseOffset',
  'batchLength',
  'partitionLeaderEpoch',
  'magic',
  'crc',
  'attributes',
  'lastOffsetDelta',
  'baseTimestamp',
  'maxTimestamp',
  'producerId',
  'producerEpoch',
  'baseSequence',
  'recordsCount',
];

/**
 * One batch of format 2 with these records. It throws for an unknown field in `spec`, since cases in
 * JavaScript have no types.
 *
 * @example
 * ```ts
 * await client.produce(topic, 0, batch([{ key: 'k', value: 'v', timestamp: 0n }], { codec: 'gzip' }));
 * ```
 */
export function checkedBatch(content: readonly RecordSpec[], spec: BatchSpec = {}): Uint8Array {
  const unknown = unknownOption('batch', spec, specFields);
  if (unknown !== undefined) throw new TypeError(unknown);
  return textBatch(content, spec);
}

/** A batch with one record and a total size of `sizeBytes`. */
export function sizedBatch(sizeBytes: number, timestamp: bigint): Uint8Array {
  let valueBytes = sizeBytes - 80;
  for (;;) {
    const made = batch([{ key: 'k', value: new Uint8Array(valueBytes), timestamp }]);
    if (made.length === sizeBytes) return made;
    valueBytes += sizeBytes - made.length; // The varint lengths can differ by a byte from the estimate.
  }
}

/** The batches in one byte array. */
export const concat = (...parts: readonly Uint8Array[]): Uint8Array => joinBytes(parts);

/** A copy with one flipped bit; bit 0 is the lowest. */
export function flipBit(bytes: Uint8Array, position: number, bit: number): Uint8Array {
  const copy = bytes.slice();
  copy[position] = copy[position]! ^ (1 << bit);
  return copy;
}

/** A valid message of format 0 or 1. */
export const legacyMessage = (magic: 0 | 1, key: string, value: string, timestamp: bigint): Uint8Array =>
  buildLegacyMessage(labelledRecord({ magic, key, value, ...(magic === 1 && { timestamp }) }));

/** A record as a consumer gets it, with its key and values as text. */
export interface Content {
  readonly offset: bigint;
  readonly timestamp: bigint;
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly { readonly key: string; readonly value: string | null }[];
}

/**
 * Lists the records of these batches, with their keys and values as Latin-1 text, so that the message of a
 * failed check is readable.
 *
 * @example
 * ```ts
 * const values = contents(await client.fetchAll(topic, 0)).map(({ value }) => value);
 * ```
 */
export function contents(batches: readonly ParsedBatch[]): Content[] {
  return batches.flatMap((one) =>
    one.records.map(({ offset, timestamp, key, value, headers }) => ({
      offset,
      timestamp,
      key: key && labelOf(key),
      value: value && labelOf(value),
      headers: headers.map((header) => ({ key: header.key, value: header.value && labelOf(header.value) })),
    })),
  );
}

/** The max timestamp in the header of each batch, and the largest timestamp of its records. */
export const maxTimestamps = (batches: readonly ParsedBatch[]): { stated: bigint[]; largest: bigint[] } => ({
  stated: batches.map(({ maxTimestamp }) => maxTimestamp),
  largest: batches.map((one) =>
    one.records.reduce((max, { timestamp }) => (timestamp > max ? timestamp : max), -1n),
  ),
});

/** The codecs that the versions of the subject can carry. */
export const codecsFor = ({ canCheck }: Pick<CaseContext, 'canCheck'>): Codec[] =>
  codecs.filter((codec) => codec !== 'zstd' || canCheck(zstdApis));
