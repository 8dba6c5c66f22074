/**
 * Damage at the end of the last segment, as a crash leaves it: an incomplete batch, zeros or random bytes.
 * Each `Image` is one such damage to the files of a killed broker. After its next start it must serve the
 * first `keeps` batches, by default all.
 *
 * Source  kafka@1eb7644:storage/src/main/java/org/apache/kafka/storage/internals/log/LogSegment.java#recover
 */
import { headerBytes } from '../../wire/batch.ts';
import { type Image, intactLog } from './image.ts';
import type { PartitionFiles } from './partition-files.ts';

const last = intactLog.batches - 1;

/** By image id: the title, and how many bytes of the last batch remain, given its size. */
const cuts: Readonly<Record<string, readonly [string, (sizeBytes: number) => number]>> = {
  'torn-by-one': ['The last batch lacks its last byte', (size) => size - 1],
  'torn-in-records': ['The last batch ends in the middle of its records', (size) => Math.floor(size / 2)],
  'torn-behind-header': ['The last batch is only a header', () => headerBytes],
  'torn-in-checksum': ['The last batch ends in its checksum', () => 19],
  'torn-at-magic': ['The last batch ends before its magic byte', () => 16],
  'torn-behind-length': ['The last batch is an offset and a length', () => 12],
  'torn-in-offset': ['The last batch is three bytes of its offset', () => 3],
};

export const tornTails: readonly Image[] = [
  ...Object.entries(cuts).map(
    ([id, [title, left]]): Image => ({
      id,
      title,
      requirement: 'RCV-002',
      after: 'kill',
      damage: async (files) => {
        const { log, batch } = files.place(last);
        await files.cut(log, batch.position + left(batch.bytes.length));
      },
      expected: { keeps: last },
    }),
  ),
  {
    id: 'torn-two-batches',
    title: 'The last batch is gone and the one before it is incomplete',
    requirement: 'RCV-002',
    after: 'kill',
    damage: async (files) => {
      const { log, batch } = files.place(last - 1);
      await files.cut(log, batch.position + 70);
      const lost = files.place(last);
      if (lost.log !== log) await files.cut(lost.log, 0);
    },
    expected: { keeps: last - 1 },
  },
];

export const zeroTails: readonly Image[] = [3, 61, 4_096].map(
  (count): Image => ({
    id: `zeros-${count}`,
    title: `${count} zero bytes follow the last batch`,
    requirement: 'RCV-006',
    after: 'kill',
    damage: async (files) => await files.append(files.place(last).log, new Uint8Array(count)),
    expected: {},
  }),
);

/** Returns this many meaningless bytes, always the same. */
export const noise = (count: number): Uint8Array =>
  Uint8Array.from({ length: count }, (_, at) => (at * 197 + 41) & 0xff);

/** Defines bytes that are appended to the last segment after a kill (RCV-001). */
const garbageTail = (id: string, title: string, bytes: (files: PartitionFiles) => Uint8Array): Image => ({
  id,
  title,
  requirement: 'RCV-001',
  after: 'kill',
  damage: async (files) => await files.append(files.place(last).log, bytes(files)),
  expected: {},
});

export const garbageTails: readonly Image[] = [
  garbageTail('garbage-16', 'Sixteen bytes of ones follow the last batch', () =>
    new Uint8Array(16).fill(0xff),
  ),
  garbageTail('garbage-4096', 'Four kilobytes of random bytes follow the last batch', () => noise(4_096)),
  garbageTail('garbage-batch', 'A batch with a wrong checksum follows the last batch', (files) => {
    const bytes = files.place(last).batch.bytes.slice();
    const view = new DataView(bytes.buffer);
    view.setBigInt64(0, view.getBigInt64(0) + BigInt(intactLog.recordsEach));
    bytes[bytes.length - 1]! ^= 0xff;
    return bytes;
  }),
];
