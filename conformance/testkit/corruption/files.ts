/**
 * Unexpected files, renamed segments, empty logs, damaged producer snapshots and lost topic ids. Each `Image`
 * is one such damage to the files of a stopped broker, with the state that is required after its next start.
 * With `expected: {}` the broker must serve all records.
 *
 * Source  kafka@1eb7644:storage/src/main/java/org/apache/kafka/storage/internals/log/LogLoader.java#load,
 *         storage/src/main/java/org/apache/kafka/storage/internals/log/ProducerStateManager.java#loadFromSnapshot
 */
import { afterKillAndCleanStop, type ExpectedState, type Image, intactEndOffset } from './image.ts';
import type { PartitionFiles } from './partition-files.ts';
import { noise } from './tails.ts';

type Work = (files: PartitionFiles) => Promise<void>;

/** Defines a stray file that must not disturb the log (RCV-005), after a kill and after a clean stop. */
const stray = (id: string, title: string, damage: Work, expected: ExpectedState = {}): Image[] =>
  afterKillAndCleanStop({ id, title, requirement: 'RCV-005', damage, expected });

export const strays: readonly Image[] = [
  ...stray(
    'stray-indexes',
    'Indexes without their log',
    async (files) => {
      await files.write('00000000000000009999.index', noise(64));
      await files.write('00000000000000009999.timeindex', noise(60));
      await files.write('00000000000000009999.txnindex', noise(34));
    },
    { gone: /^0+9999\.(index|timeindex|txnindex)$/ },
  ),
  ...stray('stray-index-swap', 'An index that was to be swapped in, without its log', async (files) => {
    await files.write('00000000000000009999.index.swap', new Uint8Array(8));
  }),
  ...stray('stray-snapshot', 'A producer snapshot of an offset above the end of the log', async (files) => {
    await files.write('00000000000000088888.snapshot', noise(40));
  }),
  ...stray('stray-deleted', 'A segment file that was renamed to .deleted', async (files) => {
    await files.write('00000000000000000000.log.deleted', await files.read(files.name(0, 'log')));
  }),
  ...stray('stray-unknown', 'Files that do not belong to Kafka', async (files) => {
    await files.writeText('notes.txt', 'a note');
    await files.writeText('leader-epoch-checkpoint.tmp', '0\n1\n9');
    await files.writeText('../replication-offset-checkpoint.tmp', '0\n7\n');
    await files.writeText('../README', 'a file beside the partitions');
  }),
];

/** Defines a segment whose files are renamed to another base offset (RCV-009). */
const renamed = (id: string, title: string, from: number, to: (files: PartitionFiles) => bigint): Image => ({
  id,
  title,
  requirement: 'RCV-009',
  after: 'kill',
  damage: async (files) => {
    for (const kind of ['log', 'index', 'timeindex'])
      await files.rename(files.name(from, kind), `${String(to(files)).padStart(20, '0')}.${kind}`);
  },
  expected: { start: 'either', anyPart: true },
});

/** The broker may refuse to start. If it starts, it serves records only at their original offsets. */
export const renamedSegments: readonly Image[] = [
  renamed(
    'renamed-higher',
    'The last segment is named by a later offset',
    -1,
    (files) => files.segment(-1).base + 1n,
  ),
  renamed(
    'renamed-beyond',
    'The last segment is named by an offset it does not reach',
    -1,
    () => intactEndOffset + 100n,
  ),
  renamed(
    'renamed-lower',
    'The last segment is named by an earlier offset',
    -1,
    (files) => files.segment(-1).base - 1n,
  ),
];

/** No batch remains, and the producer state may be lost. */
const emptyLog: ExpectedState = { keeps: 0, producers: 'forgotten' };

/** A partition directory without data is an empty log. */
export const emptied: readonly Image[] = [
  ...afterKillAndCleanStop({
    id: 'empty-directory',
    title: 'The directory is empty',
    requirement: 'RCV-013',
    damage: async (files) => {
      for (const name of await files.names()) await files.remove(name);
    },
    expected: emptyLog,
  }),
  ...afterKillAndCleanStop({
    id: 'empty-only-metadata',
    title: 'Only the topic id is left in the directory',
    requirement: 'RCV-013',
    damage: async (files) => {
      for (const name of await files.names()) if (name !== 'partition.metadata') await files.remove(name);
    },
    expected: emptyLog,
  }),
  {
    id: 'empty-first-log',
    title: 'Only the first .log is left, and it is empty',
    requirement: 'RCV-013',
    after: 'kill',
    damage: async (files) => {
      for (const name of await files.names()) if (/^\d{20}\./.test(name)) await files.remove(name);
      await files.write(files.name(0, 'log'), new Uint8Array(0));
    },
    expected: emptyLog,
  },
];

/** Lists the producer snapshots of the partition. */
const snapshotsOf = async (files: PartitionFiles): Promise<string[]> =>
  (await files.names()).filter((name) => name.endsWith('.snapshot'));

/** Defines a change to every producer snapshot (RCV-014). */
const snapshots = (
  id: string,
  title: string,
  change: (files: PartitionFiles, name: string) => Promise<void>,
): Image => ({
  id,
  title,
  requirement: 'RCV-014',
  after: 'kill',
  damage: async (files) => {
    for (const name of await snapshotsOf(files)) await change(files, name);
  },
  expected: {},
});

/** The broker rebuilds the producer state from the log. */
export const damagedSnapshots: readonly Image[] = [
  snapshots('snapshots-missing', 'Every producer snapshot is gone', (files, name) => files.remove(name)),
  snapshots('snapshots-flipped', 'A bit of every producer snapshot is flipped', (files, name) =>
    files.flip(name, 20),
  ),
  snapshots('snapshots-checksum', 'The checksum of every producer snapshot is wrong', (files, name) =>
    files.flip(name, 4),
  ),
  snapshots('snapshots-version', 'Every producer snapshot has an unknown version', (files, name) =>
    files.flip(name, 1, 0x40),
  ),
  snapshots('snapshots-cut', 'Every producer snapshot is five bytes long', (files, name) =>
    files.cut(name, 5),
  ),
  snapshots('snapshots-empty', 'Every producer snapshot is empty', (files, name) => files.cut(name, 0)),
];

/** A broker must not start with a segment file whose name is no offset, because it may be a lost segment. */
export const namelessSegments: readonly Image[] = [
  ['nameless-log', '._00000000000000000000.log', 'as archives from macOS contain it'],
  ['nameless-copy', '00000000000000000000 (1).log', 'a copy as file managers name it'],
  ['nameless-index', 'notes.index', 'named with a word'],
  ['nameless-snapshot', 'notes.snapshot', 'named with a word'],
  ['nameless-cleaned', 'notes.cleaned', 'named with a word'],
].map(([id = '', name = '', what]) => ({
  id,
  title: `There is a file "${name}", ${what}`,
  requirement: 'RCV-031',
  after: 'stop',
  damage: (files) => files.write(name, new Uint8Array(4)),
  expected: { start: 'refused' },
}));

/** Defines a `partition.metadata` without a valid topic id, on which the start must be refused (RCV-032). */
const withoutTopicId = (id: string, title: string, text: string): Image => ({
  id,
  title: `partition.metadata ${title}`,
  requirement: 'RCV-032',
  after: 'stop',
  damage: (files) => files.writeText('partition.metadata', text),
  expected: { start: 'refused' },
});

export const lostTopicIds: readonly Image[] = [
  withoutTopicId('topic-id-empty', 'has no bytes', ''),
  withoutTopicId('topic-id-cut', 'ends after its first line', 'version: 0\n'),
  withoutTopicId('topic-id-word', 'has a word for the topic id', 'version: 0\ntopic_id: one'),
];

const strayReplica: ExpectedState = { keeps: 0, producers: 'forgotten', beside: /-stray$/ };

/** A directory that does not belong to a known partition is not served, and gets the suffix `-stray`. */
export const strayReplicas: readonly Image[] = [
  ...afterKillAndCleanStop({
    id: 'topic-id-missing',
    title: 'partition.metadata is gone',
    requirement: 'RCV-022',
    damage: (files) => files.remove('partition.metadata'),
    expected: strayReplica,
  }),
  ...afterKillAndCleanStop({
    id: 'topic-id-other',
    title: 'partition.metadata names another topic',
    requirement: 'RCV-022',
    damage: (files) => files.writeText('partition.metadata', 'version: 0\ntopic_id: AAAAAAAAQAGAAAAAAAB3Aw'),
    expected: strayReplica,
  }),
  ...afterKillAndCleanStop({
    id: 'copied-partition',
    title: 'The directory was copied to a partition that the topic does not have',
    requirement: 'RCV-022',
    damage: (files) => files.copyTo(`${files.topic}-7`),
    expected: { beside: /-7\.[^.]+-stray$/ },
  }),
];
