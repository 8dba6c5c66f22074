/** Reads only the headers of record batches, which is cheap enough for every request and response. */
import { headerBytes } from '../../wire/batch.ts';
import type { Value } from '../../wire/tree.ts';

export interface BatchHeader {
  readonly baseOffset: number;
  /** The number of offsets that it takes. */
  readonly span: number;
  readonly recordCount: number;
  readonly isTransactional: boolean;
  readonly isControl: boolean;
  readonly producerId: bigint;
  readonly producerEpoch: number;
  /** Producer id, epoch and base sequence, which are the same in a retry. Absent without a producer id. */
  readonly identity: string | undefined;
}

/** The byte offsets of the fields in a batch of format 2. `flags` is the low byte of its attributes. */
const at = { length: 8, magic: 16, flags: 22, delta: 23, producer: 43, epoch: 51, sequence: 53, count: 57 };
const transactionalFlag = 0x10;
const controlFlag = 0x20;

/** The complete batches of format 2 at the beginning, and whether nothing follows them. */
export function batchHeaders(records: Value | undefined): { headers: BatchHeader[]; isWhole: boolean } {
  const bytes = records instanceof Uint8Array ? records : new Uint8Array(0);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const headers: BatchHeader[] = [];

  let start = 0;
  while (start + headerBytes <= bytes.length && bytes[start + at.magic] === 2) {
    const size = at.length + 4 + view.getInt32(start + at.length);
    if (size < headerBytes || start + size > bytes.length) break;
    const producerId = view.getBigInt64(start + at.producer);
    const epoch = view.getInt16(start + at.epoch);
    const sequence = view.getInt32(start + at.sequence);
    headers.push({
      baseOffset: Number(view.getBigInt64(start)),
      span: view.getInt32(start + at.delta) + 1,
      recordCount: view.getInt32(start + at.count),
      isTransactional: (view.getUint8(start + at.flags) & transactionalFlag) !== 0,
      isControl: (view.getUint8(start + at.flags) & controlFlag) !== 0,
      producerId,
      producerEpoch: epoch,
      identity: producerId === -1n ? undefined : `${producerId} ${epoch} ${sequence}`,
    });
    start += size;
  }

  return { headers, isWhole: start === bytes.length };
}
