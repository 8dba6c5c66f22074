/**
 * Reads and writes the files of a partition: segments, indexes and checkpoints.
 *
 * Shape   `readSegments(disk, topic)` in ascending order; `indexEntries` and `timeEntries` stop at the zeros
 *         of a preallocated tail.
 * Units   base offsets and timestamps are bigint; positions are bytes.
 * Source  spec/text/12-log.md and 13-index.md.
 */

import type { CaseContext } from '../../case.ts';
import type { TopicOptions } from '../../driver/client/client.ts';
import { OperationFailed } from '../../driver/endings.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { preparation } from '../../driver/waits.ts';
import { offsetEntries as indexEntries, timeEntries } from '../../inspect/index-entries.ts';
import { readCheckpoint } from '../../inspect/text-files.ts';
import { type BatchStream, readBatches } from '../../wire/batch.ts';
import { segmentSetting } from '../records/segments.ts';

export { indexEntries, timeEntries };

export const cleanShutdownFile = '.kafka_cleanshutdown';
export const recoveryPointFile = 'recovery-point-offset-checkpoint';
export const highWatermarkFile = 'replication-offset-checkpoint';
export const logStartFile = 'log-start-offset-checkpoint';
export const cleanerOffsetFile = 'cleaner-offset-checkpoint';
export const leaderEpochFile = 'leader-epoch-checkpoint';

/** One `.log` file. */
export interface Segment {
  readonly base: bigint;
  /** Path without its suffix. */
  readonly stem: string;
  readonly sizeBytes: number;
  readonly stream: BatchStream;
}

/** A `.log` file with its indexes. */
export interface SegmentFiles extends Segment {
  readonly index: Uint8Array;
  readonly timeindex: Uint8Array;
}

/**
 * Names in a directory, sorted. If a running broker renames a file during the listing, the listing is
 * repeated.
 */
export async function listDirectory(disk: NodeDisk, path: string): Promise<string[]> {
  for (let attempt = 1; ; attempt++) {
    try {
      return (await disk.list(path)).map(({ name }) => name).sort();
    } catch (error) {
      const hasMoved = error instanceof OperationFailed && error.error.code === 'ENOENT';
      if (!hasMoved || attempt === 20) throw error;
    }
  }
}

/** Names of the files of a partition. */
export const partitionFiles = async (disk: NodeDisk, topic: string, partition = 0): Promise<string[]> =>
  await listDirectory(disk, `${topic}-${partition}`);

/** All segments of a partition with their batches. */
export async function readSegments(disk: NodeDisk, topic: string, partition = 0): Promise<Segment[]> {
  const segments: Segment[] = [];
  for (const name of (await partitionFiles(disk, topic, partition)).filter((one) => one.endsWith('.log'))) {
    const stem = name.slice(0, -'.log'.length);
    const bytes = await disk.read(`${topic}-${partition}/${name}`);
    segments.push({
      base: BigInt(stem),
      stem: `${topic}-${partition}/${stem}`,
      sizeBytes: bytes.length,
      stream: readBatches(bytes),
    });
  }
  return segments;
}

/** The base offsets of the segments on the first broker. */
export const baseOffsetsOf = async (
  { cluster }: Pick<CaseContext, 'cluster'>,
  topic: string,
  partition = 0,
): Promise<bigint[]> =>
  (await readSegments(cluster.disk(cluster.nodes[0]!), topic, partition)).map(({ base }) => base);

/**
 * Waits until the node has this many batches, as a preparation. A follower makes the directory of a partition
 * a moment after the topic exists.
 */
export async function untilBatchesOnDisk(
  { client, cluster }: Pick<CaseContext, 'client' | 'cluster'>,
  node: number,
  topic: string,
  batches = 1,
): Promise<void> {
  const disk = cluster.disk(node);
  const stored = async (): Promise<number> => {
    if (!(await listDirectory(disk, '')).includes(`${topic}-0`)) return 0;
    return (await readSegments(disk, topic))[0]?.stream.batches.length ?? 0;
  };
  await client.waitFor(
    preparation(`${batches} batches of ${topic} on the disk of broker ${node}`),
    stored,
    (count) => count >= batches,
  );
}

/**
 * Reads all segments of a partition with their indexes. After a kill those of the last segment are 10 MiB
 * each.
 */
export async function indexedSegmentsOf(
  disk: NodeDisk,
  topic: string,
  partition = 0,
): Promise<SegmentFiles[]> {
  const names = await partitionFiles(disk, topic, partition);
  const read = async (stem: string, suffix: string): Promise<Uint8Array> => {
    const path = `${stem}.${suffix}`;
    return names.includes(path.slice(path.lastIndexOf('/') + 1)) ? await disk.read(path) : new Uint8Array(0);
  };
  const indexed: SegmentFiles[] = [];
  for (const segment of await readSegments(disk, topic, partition)) {
    const { stem } = segment;
    indexed.push({ ...segment, index: await read(stem, 'index'), timeindex: await read(stem, 'timeindex') });
  }
  return indexed;
}

/**
 * Replaces all segments of a partition by one that starts at offset 0, and removes their indexes and producer
 * snapshots. The broker must be stopped.
 */
export async function replaceSegments(disk: NodeDisk, topic: string, bytes: Uint8Array): Promise<void> {
  for (const name of await partitionFiles(disk, topic))
    if (/\.(log|index|timeindex|snapshot)$/.test(name)) await disk.remove(`${topic}-0/${name}`);
  await disk.write(`${topic}-0/00000000000000000000.log`, bytes);
}

/** Whether both indexes contain only complete entries, without preallocated space at the end. */
export function isTrimmed({ index, timeindex }: SegmentFiles): boolean {
  return (
    index.length === indexEntries(index).length * 8 && timeindex.length === timeEntries(timeindex).length * 12
  );
}

/** The content of a text file, or `undefined` if it does not exist. */
export async function readText(disk: NodeDisk, path: string): Promise<string | undefined> {
  const slash = path.lastIndexOf('/');
  const found = await listDirectory(disk, slash < 0 ? '.' : path.slice(0, slash));
  if (!found.includes(path.slice(slash + 1))) return undefined;
  return new TextDecoder().decode(await disk.read(path));
}

/**
 * The rows of a checkpoint, or `undefined` if it is invalid. A valid one has the version 0, the number of
 * rows, and the rows with `fields` words each.
 */
export function checkpointRows(text: string | undefined, fields: 2 | 3): string[][] | undefined {
  if (text === undefined) return undefined;
  const { rows, flaws } = readCheckpoint(new TextEncoder().encode(text), fields);
  return flaws.length === 0 && text !== '' ? rows.map(({ words }) => [...words]) : undefined;
}

/** The offset of a partition in an offset checkpoint, or `undefined` if it has no valid entry. */
export async function checkpointOffset(
  disk: NodeDisk,
  checkpoint: string,
  topic: string,
  partition = 0,
): Promise<bigint | undefined> {
  const rows = checkpointRows(await readText(disk, checkpoint), 3);
  const row = rows?.find(([name, index]) => name === topic && index === String(partition));
  return row && BigInt(row[2]!);
}

/**
 * The rows of leader-epoch-checkpoint once this epoch is in it. A running broker may write it later than the
 * records.
 */
export const epochRows = async (
  { client, cluster }: Pick<CaseContext, 'client' | 'cluster'>,
  topic: string,
  epoch: number,
): Promise<string[][] | undefined> =>
  await client.eventually(
    async () =>
      checkpointRows(await readText(cluster.disk(cluster.nodes[0]!), `${topic}-0/${leaderEpochFile}`), 2),
    (rows) => rows?.some(([found]) => Number(found) === epoch) ?? false,
  );

/** The text of a checkpoint with these rows. */
export const checkpointBytes = (rows: readonly (readonly (string | number | bigint)[])[]): Uint8Array =>
  new TextEncoder().encode(`0\n${rows.length}\n${rows.map((row) => `${row.join(' ')}\n`).join('')}`);

/** Creates a topic with exactly this segment size. The case is untestable on a subject that rejects it. */
export async function createInSmallSegments(
  { client, untestable }: Pick<CaseContext, 'client' | 'untestable'>,
  name: string,
  segmentBytes: number,
  options: TopicOptions = {},
): Promise<string> {
  const setting = await segmentSetting(client, name, segmentBytes);
  if (setting === undefined)
    return untestable(`the subject rejects topics with segments of ${segmentBytes} bytes`);
  return (await client.createTopic(name, { ...options, configs: { ...options.configs, ...setting } }))
    .topicId;
}
