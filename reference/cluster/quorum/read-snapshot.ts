/**
 * The contents of a snapshot file: control records, then batches of metadata records, then a footer.
 *
 * Shape   `readSnapshot` checks all batches before it gives the snapshot out; `replay` decodes them.
 * Units   positions are bytes. Offsets begin at 0 in every file and are unrelated to those of the log.
 * Errors  an incomplete or damaged file returns an error message. An unreadable record is a `MetadataError`.
 * Source  KIP-630; kafka@4.3.1:raft/src/main/java/org/apache/kafka/snapshot/RecordsSnapshotReader.java.
 *         OURS: Kafka does not require a footer.
 */
import { readInt64 } from '../../core/protocol/int64.ts';
import { batchSizeAt, isIntact } from '../../core/records/batch-cursor.ts';
import {
  baseOffset,
  isControlBatch,
  nextOffset,
  partitionLeaderEpoch,
} from '../../core/records/batch-header.ts';
import { controlTypeOf } from '../../core/records/control-records.ts';
import { readRecords, type StoredRecord } from '../../core/records/read-batch.ts';
import { MetadataError, unframeRecord } from '../metadata/record-framing.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { MetadataSnapshot, SnapshotId } from '../metadata/snapshot.ts';
import { type ControlRecord, readControlRecords } from './control-batch.ts';
import type { MetadataLogPorts } from './metadata-log.ts';

export interface StoredSnapshot extends MetadataSnapshot {
  /** When the last record before the end offset was appended to the log, in wall milliseconds. */
  readonly lastTimestampMs: number;
  /** Voters and kraft.version, if the file names them. */
  readonly control: readonly ControlRecord[];
  replay(visit: (batch: SnapshotBatch) => void): void;
}

export interface SnapshotBatch {
  readonly records: readonly MetadataRecord[];
  readonly control: readonly ControlRecord[];
}

/**
 * Validates the bytes of a file, and returns the snapshot or an error message. A malformed control record in
 * the first batch throws a `MetadataError`.
 * @requirement BAT-013
 */
export function readSnapshot(
  bytes: Uint8Array,
  id: SnapshotId,
  ports: MetadataLogPorts,
): StoredSnapshot | string {
  const batches = wholeBatches(bytes, id, ports);
  if (typeof batches === 'string') return batches;

  const [header] = controlRecordsAt(bytes, batches[0], ports);
  const footer = controlRecordsAt(bytes, batches.at(-1), ports).at(-1);
  if (header === undefined || controlTypeOf(header.key) !== 'SNAPSHOT_HEADER') return 'has no header';
  if (footer === undefined || controlTypeOf(footer.key) !== 'SNAPSHOT_FOOTER') return 'has no footer';

  return {
    id,
    lastTimestampMs: lastTimestampOf(header),
    control: readControlRecords(controlRecordsAt(bytes, batches[0], ports)),
    replay: (visit) => {
      for (const batch of batches) visit(contentsOf(bytes, batch, ports));
    },
  };
}

interface BatchRange {
  readonly position: number;
  readonly size: number;
}

/**
 * Returns position and size of all batches, or an error message if one has a wrong size, checksum, offset or
 * epoch.
 */
function wholeBatches(
  bytes: Uint8Array,
  { epoch }: SnapshotId,
  { digest }: MetadataLogPorts,
): BatchRange[] | string {
  const batches: BatchRange[] = [];
  let next = 0;
  for (let position = 0; position < bytes.length;) {
    const size = batchSizeAt(bytes, position);
    const isGood =
      size > 0 &&
      isIntact(bytes, position, size, digest) &&
      baseOffset(bytes, position) === next &&
      partitionLeaderEpoch(bytes, position) === epoch;
    if (!isGood) return `is damaged at byte ${position}`;

    batches.push({ position, size });
    next = nextOffset(bytes, position);
    position += size;
  }
  return batches;
}

/** The records of a control batch; none for any other batch. */
function controlRecordsAt(
  bytes: Uint8Array,
  batch: BatchRange | undefined,
  { compression }: MetadataLogPorts,
): readonly StoredRecord[] {
  if (batch === undefined || !isControlBatch(bytes, batch.position)) return [];
  return readRecords(bytes, batch.position, batch.size, compression).records;
}

/**
 * Reads the timestamp of the last contained record from a snapshot header, or returns 0 if the header is too
 * short. It follows the two bytes of the message version.
 */
function lastTimestampOf({ value }: StoredRecord): number {
  return value === null || value.length < 10 ? 0 : Number(readInt64(value, 2));
}

/** Decodes the metadata or control records of a batch. Throws a `MetadataError` if it is damaged. */
function contentsOf(
  bytes: Uint8Array,
  { position, size }: BatchRange,
  { compression }: MetadataLogPorts,
): SnapshotBatch {
  const { records, damage } = readRecords(bytes, position, size, compression);
  if (damage !== undefined) throw new MetadataError(`a batch of the snapshot is damaged: ${damage}`);
  if (isControlBatch(bytes, position)) return { records: [], control: readControlRecords(records) };
  const values = records.map(({ value }) => {
    if (value === null) throw new MetadataError('a record of the snapshot has no value');
    return unframeRecord(value);
  });
  return { records: values, control: [] };
}
