/**
 * Exchanges whole log directories between products (the reference and releases of Apache Kafka):
 * meta.properties, metadata log, checkpoints and partitions.
 *
 * Shape   `exchangeWhole(options)` returns one `Cell` of the table of results for each writer, reader and
 *         stop. The reader's directory is replaced by the writer's, which has snapshots of the metadata.
 * Errors  a refused start is a finding. Readers of an older release than the writer are left out, because
 *         Kafka does not support such downgrades.
 */
import { join } from 'node:path';
import type { NodeDisk } from '../../conformance/driver/subject/cluster.ts';
import { MemoryDisk } from '../../conformance/testkit/corruption/memory-disk.ts';
import { untilServed } from '../../conformance/testkit/records/list-offsets.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import type { ExchangeOptions } from './exchange.ts';
import { type Cell, inspect, type Written, writeAll } from './exchanged-topic.ts';
import { inspectGroups, type LeftMembers, writeGroups } from './groups.ts';
import { createPortable } from './load.ts';
import { nameOf, Partner, type Stop } from './partner.ts';

/** The setting with which a node writes snapshots of its metadata after a few records. */
export const manySnapshots = { 'metadata.log.max.record.bytes.between.snapshots': '2000' };
export const SNAPSHOT = /^__cluster_metadata-0\/0*[1-9]\d*-\d{10}\.checkpoint$/;

interface WrittenDirectory {
  readonly writer: string;
  readonly stop: Stop;
  readonly files: MemoryDisk;
  readonly topics: readonly Written[];
  readonly members: LeftMembers;
}

/** Runs all combinations of writers and readers. */
export async function exchangeWhole({ writers, readers, stops, progress }: ExchangeOptions): Promise<Cell[]> {
  const { path: workDirectory, remove: removeFiles } = temporaryDirectory('ktck-exchange-');
  const cells: Cell[] = [];
  try {
    const directories: WrittenDirectory[] = [];
    for (const address of writers) {
      for (const stop of stops) {
        progress(`${nameOf(address)} writes a whole directory, then: ${stop}`);
        directories.push(await write(address, stop, { workDirectory, progress }));
      }
    }
    for (const address of readers) {
      const readable = directories.filter(({ writer }) => !isOlder(address, writer));
      if (readable.length > 0) cells.push(...(await readAll(address, readable, { workDirectory, progress })));
    }
  } finally {
    await removeFiles();
  }
  return cells;
}

type Surroundings = { readonly workDirectory: string; readonly progress: (line: string) => void };

/** The numbers of the release that an address names, by default the newest. */
const releaseOf = (address: string): number[] =>
  (/@(.+)$/.exec(address)?.[1] ?? newestRelease).split('.').map(Number);

/** Whether the reader is of an older release than the writer. */
function isOlder(reader: string, writer: string): boolean {
  const [a, b] = [releaseOf(reader), releaseOf(writer)];
  const at = a.findIndex((number, place) => number !== b[place]);
  return at >= 0 && a[at]! < b[at]!;
}

/** Lets a product write topics and groups and stop, and returns a copy of its whole directory. */
async function write(address: string, stop: Stop, surroundings: Surroundings): Promise<WrittenDirectory> {
  const place = inside(surroundings, `${nameOf(address)} ${stop}`);
  const partner = await Partner.open(address, { ...place, config: manySnapshots });
  try {
    const topics = await writeAll(partner, (kind) => `whole-${kind}`, createPortable);
    const members = await writeGroups(partner, topics[0]!.topic);
    await partner.down(stop);
    return { writer: address, stop, files: await MemoryDisk.of(partner.disk), topics, members };
  } finally {
    await partner.close();
  }
}

/** Returns the surroundings with a working directory of this name inside the present one. */
const inside = ({ workDirectory, progress }: Surroundings, name: string): Surroundings => ({
  workDirectory: join(workDirectory, name.replaceAll(' ', '-')),
  progress,
});

/** Lets one product start on the whole directory of each writer, and returns a cell for each. */
async function readAll(
  address: string,
  directories: readonly WrittenDirectory[],
  surroundings: Surroundings,
): Promise<Cell[]> {
  const partner = await Partner.open(address, inside(surroundings, `reader ${nameOf(address)}`));
  const cells: Cell[] = [];
  try {
    for (const each of directories) {
      const cell: Cell = {
        writer: nameOf(each.writer),
        reader: partner.name,
        stop: each.stop,
        looks: 0,
        findings: [],
      };
      cells.push(cell);
      surroundings.progress(`${cell.reader} opens the whole directory of ${cell.writer} (${each.stop})`);
      await partner.down('kill');
      await replace(partner.disk, each.files);
      await readOne(partner, each, cell);
    }
  } finally {
    await partner.close();
  }
  return cells;
}

/** Starts a product on a writer's directory, and compares its topics and groups. */
async function readOne(
  partner: Partner,
  { files, topics, members }: WrittenDirectory,
  cell: Cell,
): Promise<void> {
  if (![...files.entries()].some(([path]) => SNAPSHOT.test(path)))
    cell.findings.push('the directory has no metadata snapshot');
  try {
    await partner.up();
  } catch (error) {
    cell.findings.push(`startup: ${error instanceof Error ? error.message : String(error)}`);
    return;
  }
  for (const written of topics) {
    await untilServed(partner.client, written.topic);
    await inspect(partner, written.topic, written, cell, 'read');
  }
  await inspectGroups(partner, topics[0]!.topic, members, cell);
}

/** Replaces all files of the reader by those of the writer. */
export async function replace(disk: NodeDisk, files: MemoryDisk): Promise<void> {
  for (const { name } of await disk.list('.')) if (name !== '.lock') await disk.remove(name);
  for (const [path, bytes] of files.entries()) await disk.write(path, bytes);
}
