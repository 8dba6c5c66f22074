/**
 * Finds and changes the offsets, epochs, ids and timestamps of an example, also those in its record batches,
 * so that `magnitudes.ts` can repeat it with larger numbers. Negative numbers mean "none", and stay.
 */
import { batchFields, type LibraryOperationName } from '../../driver/library/operations.ts';
import { lastOffset, type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import { crc32, crc32c } from '../../wire/crc32c.ts';

/** The integer type of each kind of number. An operation compares only numbers of the same kind. */
export const typesOfKinds = {
  offset: 'int64',
  time: 'int64',
  brokerEpoch: 'int64',
  producerId: 'int64',
  epoch: 'int32',
  id: 'int32',
  producerEpoch: 'int16',
} as const;

export type Kind = keyof typeof typesOfKinds;

/** Maps one number to another. `path` names its field, and is the same for all entries of a list. */
type Change = (number: bigint, kind: Kind, path: string) => bigint;

const idFields =
  /^(id|leader|(broker|node|leader|voted|voter|candidate|replica)Id|(adding|removing|eligibleLeader)Replicas|replicas|isr|proposedIsr|lastKnownElr|sessions|unfenced|voters)$/;

function kindOf(operation: LibraryOperationName, field: string, value: unknown): Kind | undefined {
  if (field === 'producerId' || field === 'producerEpoch') return field;
  if (/epoch$/i.test(field) && typeof value === 'number') return 'epoch';
  // To a controller, a broker epoch is an offset of the metadata log.
  if (/epoch$/i.test(field)) return operation.startsWith('controller.') ? 'offset' : 'brokerEpoch';
  if (/timestamp$|^now$|^createdAt$/i.test(field)) return 'time';
  if (idFields.test(field)) return 'id';
  return /offsets?$|^highWatermark$/i.test(field) ? 'offset' : undefined;
}

/**
 * Rewrites the numbers in the header of a batch, at their byte positions, and renews its checksum. The
 * records move with it, because they hold deltas from the header. Those in a compressed message of format 0
 * or 1 would not.
 */
function changedBatch(batch: ParsedBatch, change: Change): Buffer {
  const bytes = Buffer.from(batch.bytes);
  const baseOffset = change(batch.baseOffset, 'offset', 'baseOffset');
  const maxTimestamp = change(batch.maxTimestamp, 'time', 'maxTimestamp');
  bytes.writeBigInt64BE(baseOffset, 0);
  if (batch.magic < 2) {
    if (batch.magic === 1) bytes.writeBigInt64BE(maxTimestamp, 18);
    bytes.writeUInt32BE(crc32(bytes.subarray(16)), 12);
    return bytes;
  }
  bytes.writeInt32BE(Number(change(BigInt(batch.partitionLeaderEpoch), 'epoch', 'leaderEpoch')), 12);
  bytes.writeInt32BE(Number(change(lastOffset(batch), 'offset', 'lastOffset') - baseOffset), 23);
  bytes.writeBigInt64BE(change(batch.baseTimestamp, 'time', 'baseTimestamp'), 27);
  bytes.writeBigInt64BE(maxTimestamp, 35);
  bytes.writeBigInt64BE(change(batch.producerId, 'producerId', 'producerId'), 43);
  bytes.writeInt16BE(Number(change(BigInt(batch.producerEpoch), 'producerEpoch', 'producerEpoch')), 51);
  bytes.writeUInt32BE(crc32c(bytes.subarray(21)), 17);
  return bytes;
}

/** Copies an example, and applies `change` to each of its offsets, epochs, ids and timestamps. */
export function withNumbers<Example>(
  operation: LibraryOperationName,
  example: Example,
  change: Change,
): Example {
  const changed = (value: unknown, parent: string, field: string): unknown => {
    if (Array.isArray(value)) return value.map((each) => changed(each, parent, field));
    if (value === null) return value;
    const path = `${parent}/${field}`;
    if (typeof value === 'object')
      return Object.fromEntries(
        Object.entries(value).map(([name, inner]) => [name, changed(inner, path, name)]),
      );
    const unlessNone: Change = (number, kind, name) =>
      number < 0n ? number : change(number, kind, `${path}/${name}`);
    if (field === 'log' || batchFields[operation]?.includes(field)) {
      const batches = parseBatches(Buffer.from(value as string, 'base64'));
      return Buffer.concat(batches.map((batch) => changedBatch(batch, unlessNone))).toString('base64');
    }
    const kind = kindOf(operation, field, value);
    if (kind === undefined) return value;
    const number = unlessNone(BigInt(value as string | number), kind, '');
    return typeof value === 'string' ? String(number) : Number(number);
  };
  return changed(example, '', '') as Example;
}
