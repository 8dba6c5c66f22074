/**
 * Copies partition directories from one broker, the writer, to another implementation or release, the reader,
 * under the name and topic id of the reader's topic.
 *
 * Shape   `pack` reads a partition of a stopped node, `unpack` replaces the reader's empty directory by it.
 *         The partition's checkpoint offsets are copied too. If the writer was killed, the reader's marker of
 *         a clean stop is removed.
 * Errors  those of the disk operations.
 */
import type { NodeDisk } from '../../conformance/driver/subject/cluster.ts';
import {
  checkpointBytes,
  checkpointRows,
  cleanShutdownFile,
  highWatermarkFile,
  listDirectory,
  logStartFile,
  readText,
  recoveryPointFile,
} from '../../conformance/testkit/files/partition-directory.ts';

const metadata = 'partition.metadata';
/** The checkpoint files from which the partition's offsets are copied. */
const carried = [recoveryPointFile, highWatermarkFile, logStartFile] as const;

/** The files of one partition, and its offsets in the checkpoints. */
export interface PartitionCopy {
  readonly partition: number;
  readonly files: ReadonlyMap<string, Uint8Array>;
  readonly offsets: ReadonlyMap<string, string>;
  /** Whether the writer had stopped cleanly. */
  readonly clean: boolean;
}

export async function pack(disk: NodeDisk, topic: string, partition: number): Promise<PartitionCopy> {
  const files = new Map<string, Uint8Array>();
  const directory = `${topic}-${partition}`;
  for (const name of await listDirectory(disk, directory))
    files.set(name, await disk.read(`${directory}/${name}`));
  const offsets = new Map<string, string>();
  for (const file of carried) {
    const rows = checkpointRows(await readText(disk, file), 3) ?? [];
    const row = rows.find(([name, number]) => name === topic && number === String(partition));
    if (row !== undefined) offsets.set(file, row[2]!);
  }
  const clean = (await readText(disk, cleanShutdownFile)) !== undefined;
  return { partition, files, offsets, clean };
}

/** Replaces the reader's partition of `topic`, which has the id `topicId`. */
export async function unpack(
  disk: NodeDisk,
  topic: string,
  topicId: string,
  copy: PartitionCopy,
): Promise<void> {
  const { partition, files, offsets } = copy;
  const directory = `${topic}-${partition}`;
  for (const name of await listDirectory(disk, directory)) await disk.remove(`${directory}/${name}`);
  for (const [name, bytes] of files) await disk.write(`${directory}/${name}`, bytes);
  await disk.write(`${directory}/${metadata}`, new TextEncoder().encode(`version: 0\ntopic_id: ${topicId}`));
  for (const file of carried) await carry(disk, file, [topic, String(partition)], offsets.get(file));
  if (!copy.clean && (await readText(disk, cleanShutdownFile)) !== undefined)
    await disk.remove(cleanShutdownFile);
}

/** Sets the partition's offset in one checkpoint of the reader to that of the writer. */
async function carry(
  disk: NodeDisk,
  file: string,
  [topic, partition]: readonly [string, string],
  offset: string | undefined,
): Promise<void> {
  const rows = checkpointRows(await readText(disk, file), 3) ?? [];
  const others = rows.filter(([name, number]) => name !== topic || number !== partition);
  if (offset === undefined && others.length === rows.length) return;
  const mine = offset === undefined ? [] : [[topic, partition, offset]];
  await disk.write(file, checkpointBytes([...others, ...mine]));
}
