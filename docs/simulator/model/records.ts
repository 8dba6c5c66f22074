/** Records as text, from and to the bytes of batches. The page writes no compressed batches. */
import type { Compression } from '../../../reference/core/ports/codecs.ts';
import {
  isControlBatch,
  isTransactional,
  partitionLeaderEpoch,
  sizeInBytes,
} from '../../../reference/core/records/batch-header.ts';
import { type BatchDraft, buildBatch } from '../../../reference/core/records/build-batch.ts';
import { controlTypeOf } from '../../../reference/core/records/control-records.ts';
import { readRecords } from '../../../reference/core/records/read-batch.ts';
import { crc32c } from '../../../reference/hosts/node/ports/digest-crc32c.ts';
import type { RecordView } from './view.ts';

const refuse = (): never => {
  throw new Error('The page has no compression.');
};
const compression: Compression = { compress: refuse, decompress: refuse };

/** The ports of the reference that need a library, as the page has them. */
export const codecs = { compression, digest: { crc32c } };

const textOf = (bytes: Uint8Array | null): string | undefined =>
  bytes === null ? undefined : new TextDecoder().decode(bytes);

export function batchOf(
  key: string | undefined,
  value: string,
  timestamp: number,
  producer?: Omit<BatchDraft, 'records'>,
): Uint8Array {
  const encoder = new TextEncoder();
  const record = {
    timestamp,
    key: key === undefined ? null : encoder.encode(key),
    value: encoder.encode(value),
  };
  return buildBatch({ ...producer, records: [record] }, codecs);
}

/** The records of all complete batches. */
export function recordsIn(bytes: Uint8Array): RecordView[] {
  const views: RecordView[] = [];
  for (
    let at = 0;
    at < bytes.length && at + sizeInBytes(bytes, at) <= bytes.length;
    at += sizeInBytes(bytes, at)
  ) {
    const batch = { leaderEpoch: partitionLeaderEpoch(bytes, at), position: at };
    const kind = isTransactional(bytes, at) ? 'transactional' : 'plain';
    for (const { offset, key, value } of readRecords(bytes, at, sizeInBytes(bytes, at), compression).records)
      views.push(
        isControlBatch(bytes, at)
          ? { ...batch, offset, kind: 'marker', key: undefined, value: controlTypeOf(key) ?? '' }
          : { ...batch, offset, kind, key: textOf(key), value: textOf(value) ?? '' },
      );
  }
  return views;
}
