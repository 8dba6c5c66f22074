/**
 * Goal    snapshots of Apache Kafka and of this node hold what the log before them says, and are complete or
 *         not there at all.
 * Method  directories of both releases on the simulated disk; a power cut at every disk operation; damaged
 *         bytes.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { offset, quorumEpoch } from '../../core/base/ids.ts';
import type { SimDisk } from '../../hosts/sim/sim-disk.ts';
import { LogDirectory } from '../../storage/log/log-directory.ts';
import { PartitionLog } from '../../storage/log/partition-log.ts';
import { at, compression, digest, logConfig, mustBe, newDisk } from '../../testing/disk-log.ts';
import { seededRandom } from '../../testing/disk-random.ts';
import { untar } from '../../testing/disk-untar.ts';
import { MetadataLoader } from '../metadata/loader.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { CLUSTER_METADATA_TOPIC, CLUSTER_METADATA_TOPIC_ID } from '../metadata/topic-name.ts';
import { MetadataLog } from './metadata-log.ts';
import { SnapshotCleaner } from './snapshot-cleaner.ts';
import { SnapshotGenerator } from './snapshot-generator.ts';
import { snapshotName } from './snapshot-names.ts';
import { Snapshots } from './snapshots.ts';

const DIRECTORY = 'data/__cluster_metadata-0';
const ports = { compression, digest };

function openLog(disk: SimDisk): MetadataLog {
  const log = PartitionLog.open({
    ports: { ...ports, disk, random: seededRandom(1) },
    logDir: new LogDirectory(disk, 'data'),
    topic: CLUSTER_METADATA_TOPIC,
    partition: 0,
    config: logConfig({
      'retention.ms': '-1',
      'internal.segment.bytes': '4000',
      'max.message.bytes': '8388608',
    }),
    topicId: CLUSTER_METADATA_TOPIC_ID,
    metadataWritten: true,
    clean: false,
    recoveryPoint: offset(0),
    logStartOffset: offset(0),
    highWatermark: offset(0),
    now: at(),
  });
  return new MetadataLog(mustBe(log), ports);
}

const openSnapshots = (disk: SimDisk, logStartOffset = 0): Snapshots =>
  mustBe(Snapshots.open({ disk, directory: DIRECTORY, ports }, logStartOffset));

function directoryOf(release: string): SimDisk {
  const disk = newDisk();
  const archive = new URL(`../../../spec/fixtures/data-dirs/${release}-compacted.tar.gz`, import.meta.url);
  untar(readFileSync(archive), disk);
  return disk;
}

/** The image of the log before `end`. */
function imageBefore(log: MetadataLog, end: number): MetadataLoader['image'] {
  const loader = new MetadataLoader();
  log.replay((batch) => loader.apply(batch), offset(0), offset(end));
  return loader.image;
}

test.each(['3.9.2', '4.3.1'])(
  'SNP-001: each snapshot of Apache Kafka %s equals the log before it',
  (release) => {
    const disk = directoryOf(release);
    const [log, snapshots] = [openLog(disk), openSnapshots(disk)];
    expect(snapshots.ids).toHaveLength(5);
    for (const id of snapshots.ids) {
      const loader = new MetadataLoader();
      loader.load(snapshots.open(id));
      expect(loader.image).toEqual(imageBefore(log, id.endOffset));
    }
  },
);

const topic = (number: number): MetadataRecord => ({
  type: 'TopicRecord',
  version: 0,
  value: { name: `t${number}`, topicId: `b${number.toString(16).padStart(31, '0')}` },
});

interface Node {
  readonly log: MetadataLog;
  readonly loader: MetadataLoader;
  readonly snapshots: Snapshots;
  readonly generator: SnapshotGenerator;
}

/** A node that writes a snapshot every 1,000 bytes. */
function startNode(disk: SimDisk): Node {
  const log = openLog(disk);
  const snapshots = openSnapshots(disk, log.logStartOffset);
  const loader = new MetadataLoader();
  const generator = new SnapshotGenerator({
    snapshots,
    loader: () => loader,
    maxBytesBetween: () => 1_000,
    maxIntervalMs: () => 60_000,
  });
  return { log, loader, snapshots, generator };
}

function write(node: Node, records: readonly MetadataRecord[], elapsedMs = 0): void {
  const batch = node.log.append(records, quorumEpoch(1), at(elapsedMs));
  node.log.flush();
  node.log.updateHighWatermark(node.log.logEndOffset);
  node.loader.apply(batch);
  node.generator.committed(batch, at(elapsedMs));
  const { generator } = node;
  while (generator.hasMail() || generator.nextDeadline() !== undefined) generator.turn(at(elapsedMs));
}

function emptyDisk(): SimDisk {
  const disk = newDisk();
  for (const name of ['data', DIRECTORY]) if (!disk.exists(name)) disk.makeDirectory(name);
  for (const name of ['.', 'data']) disk.syncDirectory(name);
  return disk;
}

const ends = ({ snapshots }: Node): number[] => snapshots.ids.map(({ endOffset }) => endOffset);

test('SNP-006: writes a snapshot when the log has grown enough, or enough time has passed', () => {
  const node = startNode(emptyDisk());
  for (let number = 0; number < 25; number++) write(node, [topic(number)]);
  expect(ends(node)).toEqual([11, 22]);
  write(node, [topic(25)], 59_999);
  expect(ends(node)).toEqual([11, 22]);
  write(node, [topic(26)], 60_000);
  expect(ends(node)).toEqual([11, 22, 27]);
  const again = new MetadataLoader();
  again.load(node.snapshots.open(node.snapshots.ids.at(-1)!));
  expect(again.image).toEqual(node.loader.image);
});

test('SNP-006: writes no snapshot inside a metadata transaction', () => {
  const node = startNode(emptyDisk());
  write(node, [{ type: 'BeginTransactionRecord', version: 0, value: { name: null } }]);
  for (let number = 0; number < 25; number++) write(node, [topic(number)]);
  expect(ends(node)).toEqual([]);
  write(node, [{ type: 'EndTransactionRecord', version: 0, value: {} }]);
  expect(ends(node)).toEqual([27]);
});

test('SNP-003: after a power cut at any moment each snapshot is complete', () => {
  const disk = emptyDisk();
  const node = startNode(disk);
  let cuts = 0;
  disk.onChange = () => {
    cuts += 1;
    const left = openSnapshots(disk.image(seededRandom(cuts)));
    for (const id of left.ids) left.open(id);
  };
  for (let number = 0; number < 25; number++) write(node, [topic(number)]);
  disk.onChange = undefined;
  expect(ends(node)).toEqual([11, 22]);
  expect(cuts).toBeGreaterThan(50);
});

test('SNP-007, SNP-005: deletes the log before a snapshot, and the next start needs the snapshot', () => {
  const disk = emptyDisk();
  const node = startNode(disk);
  for (let number = 0; number < 200; number++) write(node, [topic(number)]);
  const { log, snapshots, loader } = node;
  const limits = { retentionBytes: () => 20_000, retentionMs: () => -1 };
  const cleaner = new SnapshotCleaner({ log, snapshots, ...limits }, at());
  cleaner.turn(at(60_000));
  const sizes = snapshots.ids.map((id) => snapshots.sizeOf(id));
  expect(log.sizeBytes + sizes.reduce((sum, size) => sum + size, 0)).toBeLessThanOrEqual(20_000);
  expect(log.logStartOffset).toBe(snapshots.ids[0]?.endOffset);
  cleaner.turn(at(120_000));
  expect(disk.list(DIRECTORY).filter(({ name }) => name.endsWith('.deleted'))).toEqual([]);

  const again = startNode(disk);
  expect(again.log.logStartOffset).toBeGreaterThan(0);
  again.loader.load(again.snapshots.open(again.snapshots.ids.at(-1)!));
  again.log.replay((batch) => again.loader.apply(batch), offset(again.loader.image.nextOffset));
  expect(again.loader.image).toEqual(loader.image);

  for (const id of snapshots.ids) disk.remove(`${DIRECTORY}/${snapshotName(id)}`);
  const refused = Snapshots.open({ disk, directory: DIRECTORY, ports }, again.log.logStartOffset);
  expect(refused).toMatchObject({
    refused: expect.stringContaining('there is no snapshot of what came before'),
  });
});

test('QUO-057: a log that ends where the snapshot does diverges if its last epoch is another', () => {
  const node = startNode(emptyDisk());
  for (let number = 0; number < 30; number++) write(node, [topic(number)]);
  const [id] = node.snapshots.ids;
  node.log.deleteBefore(id, at());
  expect(node.log.divergence(id.epoch, id.endOffset)).toBeUndefined();
  expect(node.log.divergence(id.epoch + 1, id.endOffset)).toBeDefined();
});

test('SNP-005: refuses a damaged snapshot, and one without its end', () => {
  const disk = emptyDisk();
  const node = startNode(disk);
  for (let number = 0; number < 12; number++) write(node, [topic(number)]);
  const [id] = node.snapshots.ids;
  if (id === undefined) throw new Error('there is a snapshot');
  const file = disk.open(`${DIRECTORY}/${snapshotName(id)}`, 'write');
  const footerBytes = 75;
  file.truncate(file.size() - footerBytes);
  expect(() => node.snapshots.open(id)).toThrow('has no footer');
  file.write(200, [Uint8Array.of(0xff)]);
  expect(() => node.snapshots.open(id)).toThrow('is damaged at byte 83. Replace it with the copy from');
  node.snapshots.logReaches(id.endOffset);
  expect(() => node.snapshots.open(id)).toThrow('Delete the file: the metadata log has the same records');
});

test('SNP-009: a snapshot that arrives in pieces is kept only if it is whole', () => {
  const disk = emptyDisk();
  const node = startNode(disk);
  for (let number = 0; number < 12; number++) write(node, [topic(number)]);
  const [id] = node.snapshots.ids;
  if (id === undefined) throw new Error('there is a snapshot');
  const file = disk.open(`${DIRECTORY}/${snapshotName(id)}`, 'read');
  const bytes = new Uint8Array(file.size());
  file.read(0, bytes);
  const other = emptyDisk();
  const received = openSnapshots(other);
  const pieces = (damage: number): void => {
    const receiver = received.receive(id);
    for (let from = 0; from < bytes.length; from += 100) receiver.append(bytes.slice(from, from + 100));
    expect(receiver.sizeBytes).toBe(bytes.length);
    expect(receiver.complete() === undefined).toBe(damage > 0);
  };
  bytes[300]! ^= 1;
  pieces(1);
  expect([received.ids, other.list(DIRECTORY)]).toEqual([[], []]);
  bytes[300]! ^= 1;
  pieces(0);
  expect(openSnapshots(other).ids).toEqual([id]);
});
