/**
 * Indexes that are missing, truncated or wrong. Each `Image` is one such damage to the files of a stopped
 * broker, which must then start and serve all records. Segment 0 is the oldest, and −1 the active one.
 *
 * Source  kafka@1eb7644:storage/src/main/java/org/apache/kafka/storage/internals/log/LogLoader.java#loadSegmentFiles;
 *         KAFKA-7283
 */
import { afterKillAndCleanStop, type Image } from './image.ts';
import type { PartitionFiles } from './partition-files.ts';
import { noise } from './tails.ts';

type Work = (files: PartitionFiles) => Promise<void>;

/** Returns the damage that removes the files with these suffixes from every segment. */
const every = (suffixes: readonly string[]): Work => {
  return async (files) => {
    for (const at of files.segments.keys()) {
      for (const suffix of suffixes) await files.remove(files.name(at, suffix));
    }
  };
};

/** Defines lost indexes (IDX-004), after a kill and after a clean stop. */
const lost = (id: string, title: string, damage: Work): Image[] =>
  afterKillAndCleanStop({ id, title, requirement: 'IDX-004', damage, expected: {} });

/**
 * Expects nothing of lookups by timestamp after a clean stop. Apache Kafka then replaces a lost time index by
 * an empty one, so they miss records of the segment.
 */
const withoutTimes = (image: Image): Image =>
  image.after === 'stop' ? { ...image, expected: { times: 'unknown' } } : image;

export const lostIndexes: readonly Image[] = [
  ...lost('index-missing', 'The offset index of a closed segment is gone', async (files) => {
    await files.remove(files.name(0, 'index'));
  }),
  ...lost('index-missing-active', 'The offset index of the active segment is gone', async (files) => {
    await files.remove(files.name(-1, 'index'));
  }),
  ...lost('timeindex-missing', 'The time index of a closed segment is gone', async (files) => {
    await files.remove(files.name(0, 'timeindex'));
  }).map(withoutTimes),
  ...lost('indexes-missing', 'Every index is gone', every(['index', 'timeindex'])),
  ...lost('index-empty', 'The offset index of a closed segment has no bytes', async (files) => {
    await files.cut(files.name(0, 'index'), 0);
  }),
];

/** Defines a damaged index that a broker must not trust after a kill (IDX-005). */
const untrusted = (id: string, title: string, damage: Work): Image => ({
  id,
  title,
  requirement: 'IDX-005',
  after: 'kill',
  damage,
  expected: {},
});

/** Indexes above the recovery point that contradict the log. */
export const lyingIndexes: readonly Image[] = [
  untrusted('index-truncated', 'The offset index is cut inside an entry', async (files) => {
    const name = files.name(1, 'index');
    await files.cut(name, Math.max(0, (await files.read(name)).length - 3));
  }),
  untrusted('index-lying', 'An entry of the offset index points into a batch', async (files) => {
    const name = files.name(1, 'index');
    const bytes = (await files.read(name)).slice(0, 8);
    // Relative offset 1 at position 17, which is within the first batch.
    bytes.set([0, 0, 0, 1, 0, 0, 0, 17]);
    await files.write(name, bytes);
  }),
  untrusted('index-noise', 'The offset index has random content', async (files) => {
    await files.write(files.name(1, 'index'), noise(64));
  }),
  untrusted('index-zeros', 'The offset index has its maximum size and contains only zeros', async (files) => {
    await files.write(files.name(-1, 'index'), new Uint8Array(4_096));
  }),
  untrusted('index-behind', 'Entries of the offset index lie above the end of the log', async (files) => {
    const entry = Uint8Array.of(0, 0, 0, 90, 0, 0, 0x7f, 0xf0);
    await files.write(files.name(-1, 'index'), entry);
  }),
  untrusted('timeindex-noise', 'The time index has random content', async (files) => {
    await files.write(files.name(1, 'timeindex'), noise(60));
  }),
  untrusted('timeindex-future', 'The time index has a timestamp far in the future', async (files) => {
    const entry = Uint8Array.of(0x7f, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    await files.write(files.name(-1, 'timeindex'), entry);
  }),
];
