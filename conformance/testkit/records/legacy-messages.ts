/**
 * Builds messages of format 0 and 1, as clients before 0.11 sent them, valid or with chosen errors.
 *
 * Shape   `encodeMessage` is one message, `wrapMessages` a compressed message that contains others; a message
 *         set is their bytes in order.
 * Units   offsets and timestamps are bigint; a message of format 0 has no timestamp.
 * Source  KIP-31, KIP-32; KAFKA-3160 for the header checksum of LZ4 frames in format 0.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { unexpected } from '../../driver/endings.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { type Codec, codecNames, compress } from '../../wire/compression.ts';
import { labelledRecord } from '../../wire/labels.ts';
import { buildLegacyMessage, type LegacyMessageSpec } from '../../wire/legacy.ts';
import { xxh32 } from '../../wire/lz4.ts';
import { type Content, contents } from './batches.ts';

export type Format = 0 | 1;
export type Message = Omit<LegacyMessageSpec, 'magic'>;

/** The codecs of formats 0 and 1. */
export const oldCodecs = ['gzip', 'snappy', 'lz4'] as const;

/** Builds one message of format 0 or 1. */
export const encodeMessage = (magic: Format, spec: Message): Uint8Array =>
  buildLegacyMessage(labelledRecord({ magic, ...spec }));

/** A message set. The offset of each message is its index, unless it has one. */
export const messageSet = (magic: Format, specs: readonly Message[]): Uint8Array =>
  joinBytes(specs.map((spec, at) => encodeMessage(magic, { offset: BigInt(at), ...spec })));

export interface WrapperSpec {
  readonly offset?: bigint;
  readonly timestamp?: bigint;
  readonly crc?: number;
  /** Uses a standard LZ4 frame in format 0, not the one of KAFKA-3160. */
  readonly rightChecksum?: boolean;
}

/** A wrapper that contains these bytes. */
export function wrapBytes(
  magic: Format,
  codec: Codec,
  inner: Uint8Array,
  spec: WrapperSpec = {},
): Uint8Array {
  const packed = compress(codec, inner);
  const historical = magic === 0 && codec === 'lz4' && spec.rightChecksum !== true;
  return encodeMessage(magic, {
    offset: spec.offset ?? 0n,
    attributes: codecNames.indexOf(codec),
    ...(spec.timestamp === undefined ? {} : { timestamp: spec.timestamp }),
    ...(spec.crc === undefined ? {} : { crc: spec.crc }),
    value: historical ? withWrongChecksum(packed) : packed,
  });
}

/** A wrapper that contains these messages. It has the offset of the last one and the largest timestamp. */
export function wrapMessages(
  magic: Format,
  codec: Codec,
  specs: readonly Message[],
  spec: WrapperSpec = {},
): Uint8Array {
  const offset = BigInt(specs.length - 1);
  const said = { offset, timestamp: newestOf(specs), ...spec };
  return wrapBytes(magic, codec, messageSet(magic, specs), said);
}

/** The largest timestamp, or −1 if no message has one. */
export const newestOf = (specs: readonly Message[]): bigint =>
  specs.reduce((max, { timestamp = -1n }) => (timestamp > max ? timestamp : max), -1n);

/**
 * The position of the header checksum in an LZ4 frame: after magic number, flags, block descriptor and the
 * optional size.
 */
export const lz4ChecksumAt = (frame: Uint8Array): number => ((frame[4]! & 0x08) === 0 ? 6 : 14);

/** Computes the header checksum of an LZ4 frame. In format 0 it wrongly includes the magic number. */
export function lz4Checksum(frame: Uint8Array, withMagic: boolean): number {
  return (xxh32(frame.subarray(withMagic ? 0 : 4, lz4ChecksumAt(frame))) >>> 8) & 0xff;
}

/** Copies an LZ4 frame, and gives it the header checksum of format 0. */
function withWrongChecksum(frame: Uint8Array): Uint8Array {
  const copy = frame.slice();
  copy[lz4ChecksumAt(frame)] = lz4Checksum(frame, true);
  return copy;
}

/** Three messages with an empty key, a null key and a null value. */
export const threeMessages = (newest: bigint): Message[] => [
  { key: 'k', value: 'first', timestamp: newest - 20n },
  { key: '', value: null, timestamp: newest - 5n },
  { key: null, value: 'third', timestamp: newest - 10n },
];

/** The records that a consumer must get for these messages, with offsets from `base` on. */
export const recordsOfMessages = (magic: Format, specs: readonly Message[], base = 0n): Content[] =>
  specs.map(({ key = null, value = null, timestamp = -1n }, at) => ({
    offset: base + BigInt(at),
    timestamp: magic === 0 ? -1n : timestamp,
    key: key as string | null,
    value: value as string | null,
    headers: [],
  }));

/** Returns the records as format 0 has them, without timestamps and headers. */
export const asFormat0 = (all: readonly Content[]): Content[] =>
  all.map((one) => ({ ...one, timestamp: -1n, headers: [] }));

/**
 * All records and batches that an old consumer gets from an offset on, with as many Fetch requests as needed.
 */
export async function fetchAsOldConsumer(
  { client }: CaseContext,
  topic: string,
  version: number,
  from = 0n,
): Promise<{ seen: Content[]; batches: ParsedBatch[]; errorCode: number }> {
  const batches: ParsedBatch[] = [];
  let next = from;
  for (;;) {
    const result = await client.fetch(topic, 0, next, { version, maxWaitMs: 200 });
    const last = result.batches.at(-1);
    if (result.errorCode !== NONE || last === undefined)
      return {
        seen: contents(batches).filter(({ offset }) => offset >= from),
        batches,
        errorCode: result.errorCode,
      };
    batches.push(...result.batches);
    const end = last.magic === 2 ? last.baseOffset + BigInt(last.lastOffsetDelta) : lastOffsetOf(last);
    if (end < next && next > result.highWatermark)
      unexpected(
        'no-progress',
        `Fetch at offset ${next}, beyond the high watermark, returned earlier messages`,
      );
    next = end >= next ? end + 1n : next + 1n;
  }
}

/** The offset field of a message. A wrapper has the offset of its last message. */
export const lastOffsetOf = ({ bytes }: ParsedBatch): bigint =>
  new DataView(bytes.buffer, bytes.byteOffset).getBigInt64(0);
