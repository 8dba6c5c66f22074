/**
 * Batches with invalid records.
 *
 * Shape   `damagedBatch(name, codec, now)` has a valid header and a valid checksum.
 */
import { batch, type Codec } from '../../testkit/records/batches.ts';

/** attributes, timestamp delta, offset delta, key "k", value "v"; the number of headers is missing. */
const head = [0, 0, 0, 2, 0x6b, 2, 0x76];
/** Puts the length before the record, as a zig-zag varint of one byte. */
const withLength = (body: readonly number[], length = body.length) => [length * 2, ...body];
const validRecord = [...head, 0];
/** The number 0 in this many bytes. */
const overlong = (bytes: number): number[] => [...new Array<number>(bytes - 1).fill(0x80), 0];
const intMax = [0xfe, 0xff, 0xff, 0xff, 0x0f];

/**
 * The bytes of the records for each damage. Lengths and counts are zig-zag varints: 1 means −1, 2 means 1,
 * and 4 means 2. `count` is the number of records that the batch header states.
 */
export const damages: Readonly<
  Record<string, { readonly payload: readonly number[]; readonly count?: number }>
> = {
  'length past the end': { payload: withLength(validRecord, validRecord.length + 5) },
  'length too short': { payload: withLength(validRecord, validRecord.length - 1) },
  'length −1': { payload: [1, ...validRecord] },
  'length of 6 bytes': { payload: [0x90, 0x80, 0x80, 0x80, 0x80, 0x00, ...validRecord] },
  'key longer than the record': { payload: withLength([0, 0, 0, ...intMax, 0x6b, 2, 0x76, 0]) },
  'headers −1': { payload: withLength([...head, 1]) },
  'headers without end': { payload: withLength([...head, ...intMax]) },
  'header key null': { payload: withLength([...head, 2, 1, 1]) },
  'timestamp delta of 11 bytes': { payload: withLength([0, ...overlong(11), ...validRecord.slice(2)]) },
  'timestamp delta without end': { payload: withLength([0, 0x80]) },
  'offset delta of 6 bytes': { payload: withLength([0, 0, ...overlong(6), ...validRecord.slice(3)]) },
  'value one byte too long': { payload: withLength([0, 0, 0, 2, 0x6b, 6, 0x76, 0]) },
  'number of headers missing': { payload: withLength(head) },
  'number of headers without end': { payload: withLength([...head, 0x80]) },
  'header missing': { payload: withLength([...head, 4, 0, 1]) },
  'header key one byte too long': { payload: withLength([...head, 2, 4, 0x68]) },
  'header value one byte too long': { payload: withLength([...head, 2, 0, 4, 0x68]) },
  'fewer records than counted': { payload: withLength(validRecord), count: 2 },
  'bytes left over': { payload: [...withLength(validRecord), 0, 0, 0] },
};

export function damagedBatch(damage: string, codec: Codec, now: bigint): Uint8Array {
  const { payload, count = 1 } = damages[damage]!;
  return batch([], {
    codec,
    recordsBytes: Uint8Array.from(payload),
    recordsCount: count,
    lastOffsetDelta: count - 1,
    baseTimestamp: now,
    maxTimestamp: now,
  });
}
