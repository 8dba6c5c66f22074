/** Offers the reference's codec for record batches, varints and UUIDs as operations of `builtin:library`. */
import type { LibraryArgs } from '../../conformance/driver/library/operations.ts';
import {
  LibraryError,
  type LibraryFunctions,
  LibraryUnsupported,
} from '../../conformance/driver/subject/plug-in.ts';
import { int64 } from '../../reference/core/protocol/int64.ts';
import { uuidFromBase64, uuidToBase64 } from '../../reference/core/protocol/uuid.ts';
import { batchesIn, isIntact } from '../../reference/core/records/batch-cursor.ts';
import * as header from '../../reference/core/records/batch-header.ts';
import { buildBatch } from '../../reference/core/records/build-batch.ts';
import { readLegacy } from '../../reference/core/records/legacy.ts';
import { readRecords } from '../../reference/core/records/read-batch.ts';
import { varlongSize, writeVarlong } from '../../reference/core/records/varint.ts';
import { compression, digest } from '../../reference/testing/disk-log.ts';

const bytesOrNull = (text: string | null): Uint8Array | null =>
  text === null ? null : Uint8Array.fromBase64(text);

/** Refuses a batch whose offsets the reader cannot represent, because it uses JavaScript numbers. */
function requireSafeOffset(bytes: Uint8Array, at: number): void {
  if (header.exactBaseOffset(bytes, at) > Number.MAX_SAFE_INTEGER)
    throw new LibraryUnsupported('offsets above 2^53', 'it counts with JavaScript numbers');
}

function decodedBatch(bytes: Uint8Array, at: number): LibraryArgs<'batch.encode'> {
  const size = header.sizeInBytes(bytes, at);
  if (!isIntact(bytes, at, size, digest)) throw new LibraryError('CORRUPT', 'the checksum is wrong');
  const { records, damage } = readRecords(bytes, at, size, compression);
  if (damage !== undefined) throw new LibraryError('CORRUPT', damage);
  requireSafeOffset(bytes, at);
  return {
    baseOffset: String(header.exactBaseOffset(bytes, at)),
    partitionLeaderEpoch: header.partitionLeaderEpoch(bytes, at),
    producerId: String(header.exactProducerId(bytes, at)),
    producerEpoch: header.producerEpoch(bytes, at),
    baseSequence: header.baseSequence(bytes, at),
    isTransactional: header.isTransactional(bytes, at),
    isControl: header.isControlBatch(bytes, at),
    records: records.map((record) => ({
      offset: String(record.offset),
      timestamp: String(record.timestamp),
      key: record.key?.toBase64() ?? null,
      value: record.value?.toBase64() ?? null,
      headers: record.headers.map(({ key, value }) => ({
        key: Buffer.from(key).toString(),
        value: value?.toBase64() ?? null,
      })),
    })),
  };
}

export const recordOperations: LibraryFunctions = {
  'uuid.format': ({ bytes }) => ({ text: uuidToBase64(Buffer.from(bytes, 'base64').toString('hex')) }),
  'uuid.parse': ({ text }) => ({ bytes: Buffer.from(uuidFromBase64(text)!, 'hex').toString('base64') }),
  'checksum.crc32c': ({ bytes }) => ({ checksum: digest.crc32c(Uint8Array.fromBase64(bytes)) }),
  'varint.encode': ({ value }) => {
    const bytes = new Uint8Array(varlongSize(int64(BigInt(value))));
    writeVarlong(bytes, 0, int64(BigInt(value)));
    return { bytes: bytes.toBase64() };
  },
  'batch.decode': ({ bytes: text }) => {
    const bytes = Uint8Array.fromBase64(text);
    const { positions, corrupt } = batchesIn(bytes);
    if (corrupt) throw new LibraryError('CORRUPT', 'there is no batch');
    return { batches: positions.map((at) => decodedBatch(bytes, at)) };
  },
  'oldMessages.decode': ({ bytes: text }) => {
    const bytes = Uint8Array.fromBase64(text);
    const messages = batchesIn(bytes).positions.flatMap((at) => {
      requireSafeOffset(bytes, at);
      const { records } = readLegacy(bytes, at, header.sizeInBytes(bytes, at), compression);
      return records.map(({ offset: position, timestamp, key, value }) => ({
        offset: String(position),
        timestamp: String(timestamp),
        key: key?.toBase64() ?? null,
        value: value?.toBase64() ?? null,
      }));
    });
    return { messages };
  },
  'batch.encode': ({ baseOffset, producerId, isTransactional, isControl, records, ...batch }) => ({
    bytes: buildBatch(
      {
        ...batch,
        baseOffset: int64(BigInt(baseOffset)),
        producerId: int64(BigInt(producerId)),
        transactional: isTransactional,
        control: isControl,
        records: records.map(({ offset: at, timestamp, key, value, headers }) => ({
          offsetDelta: Number(BigInt(at) - BigInt(baseOffset)),
          timestamp: int64(BigInt(timestamp)),
          key: bytesOrNull(key),
          value: bytesOrNull(value),
          headers: headers.map((one) => ({ key: one.key, value: bytesOrNull(one.value) })),
        })),
      },
      { digest, compression },
    ).toBase64(),
  }),
};
