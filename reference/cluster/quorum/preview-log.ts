/**
 * Reads access rules, topics and voters from a metadata log without opening it, because opening changes
 * files.
 *
 * Shape   reads the newest snapshot and the segments after it, one batch at a time, and decodes only the
 *         records that it needs.
 * Units   positions are bytes.
 * Errors  none: the preview ends at the first damage, which the opening of the log repairs or reports.
 * Source  OURS
 */
import { InvariantBroken } from '../../core/base/assert.ts';
import { DecompressionFailed } from '../../core/ports/codecs.ts';
import { type Disk, DiskFault } from '../../core/ports/disk.ts';
import { readInt32 } from '../../core/protocol/int64.ts';
import { isIntact } from '../../core/records/batch-cursor.ts';
import {
  BATCH_LENGTH_AT,
  BATCH_OVERHEAD_BYTES,
  baseOffset,
  isControlBatch,
  LOG_OVERHEAD_BYTES,
} from '../../core/records/batch-header.ts';
import { readRecords } from '../../core/records/read-batch.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { MetadataLoader } from '../metadata/loader.ts';
import { MetadataError, unframeRecord } from '../metadata/record-framing.ts';
import { METADATA_RECORD_TYPES } from '../metadata/records.ts';
import { CLUSTER_METADATA_TOPIC } from '../metadata/topic-name.ts';
import { readControlRecords } from './control-batch.ts';
import { MAX_METADATA_BATCH_BYTES, type MetadataLogPorts } from './metadata-log.ts';
import { bySnapshotId, parseSnapshotName } from './snapshot-names.ts';
import { VoterSet } from './voter-set.ts';

export interface LogPreview {
  /** Topics without their partitions, features, settings, ACLs, credentials and delegation tokens. */
  readonly image: MetadataImage;
  /** `undefined` for static voters, which are not in the log. */
  readonly voters: VoterSet | undefined;
}

type Ports = MetadataLogPorts & { readonly disk: Disk };

const NEEDED: ReadonlySet<number> = new Set(
  Object.entries(METADATA_RECORD_TYPES).flatMap(([type, { id }]) =>
    /Topic|Config|Feature|Transaction|AccessControl|Scram|DelegationToken/.test(type) ? [id] : [],
  ),
);
/** After the frame version, which takes one byte. */
const TYPE_AT = 1;
const DAMAGE = [DiskFault, MetadataError, DecompressionFailed, InvariantBroken];

/** The path of the metadata log in a log directory. */
export const metadataLogIn = (directory: string): string => `${directory}/${CLUSTER_METADATA_TOPIC}-0`;

/**
 * Reads topics, access rules and voters from the metadata log in a log directory, without changing a file.
 * The result is empty if there is no log. Damage is not reported: the result has the records that could be
 * read.
 */
export function previewLog(ports: Ports, directory: string): LogPreview {
  const loader = new MetadataLoader();
  let voters: VoterSet | undefined;
  try {
    for (const bytes of batchesOfLog(ports, metadataLogIn(directory))) {
      const stored = readRecords(bytes, 0, bytes.length, ports.compression).records;
      if (isControlBatch(bytes, 0)) {
        for (const { type, value } of readControlRecords(stored))
          if (type === 'KRAFT_VOTERS') voters = VoterSet.fromRecord(value);
        continue;
      }

      const records = stored.flatMap(({ value }) =>
        value && NEEDED.has(value[TYPE_AT]!) ? [unframeRecord(value)] : [],
      );
      const { nextOffset } = loader.image;
      loader.apply({ baseOffset: nextOffset, nextOffset: nextOffset + stored.length, records });
    }
  } catch (error) {
    if (!DAMAGE.some((kind) => error instanceof kind)) throw error;
  }

  return { image: loader.image, voters };
}

/** Yields the batches of the newest complete snapshot, and then those of the log after it. */
function* batchesOfLog(ports: Ports, path: string): Iterable<Uint8Array> {
  if (!ports.disk.exists(path)) return;
  const names = ports.disk
    .list(path)
    .map(({ name }) => name)
    .sort();

  const snapshot = names
    .flatMap((name) => {
      const parsed = parseSnapshotName(name);
      return parsed?.state === 'complete' ? [{ ...parsed, name }] : [];
    })
    .sort(bySnapshotId)
    .at(-1);
  if (snapshot !== undefined) yield* batchesOfFile(ports, `${path}/${snapshot.name}`, 0);

  const from = snapshot?.endOffset ?? 0;
  const segments = names.filter((name) => /^\d{20}\.log$/.test(name));
  const first = segments.findLastIndex((name) => Number.parseInt(name, 10) <= from);
  for (const name of segments.slice(Math.max(0, first))) yield* batchesOfFile(ports, `${path}/${name}`, from);
}

/** Yields the batches of a file from `fromOffset` on, up to the first damage. */
function* batchesOfFile({ disk, digest }: Ports, path: string, fromOffset: number): Iterable<Uint8Array> {
  const file = disk.open(path, 'read');
  try {
    const head = new Uint8Array(LOG_OVERHEAD_BYTES);
    for (let position = 0; file.read(position, head) === head.length;) {
      const sizeBytes = LOG_OVERHEAD_BYTES + readInt32(head, BATCH_LENGTH_AT);
      if (sizeBytes < BATCH_OVERHEAD_BYTES || sizeBytes > MAX_METADATA_BATCH_BYTES) return;
      if (baseOffset(head, 0) >= fromOffset) {
        const bytes = new Uint8Array(sizeBytes);
        if (file.read(position, bytes) < sizeBytes || !isIntact(bytes, 0, sizeBytes, digest)) return;
        yield bytes;
      }
      position += sizeBytes;
    }
  } finally {
    file.close();
  }
}
