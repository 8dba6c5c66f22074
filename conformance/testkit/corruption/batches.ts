/**
 * Flips a bit in each field of a batch in the middle of the log. Each `Image` is one damage to the files of a
 * stopped broker, with the state that is required after its next start.
 *
 * Source  spec/text/04-records.md for the fields.
 */
import type { Image } from './image.ts';

/** The number of the damaged batch, of twelve. */
const damaged = 6;

/** By image id: title, position in the batch (if negative, from its end), mask. */
const regions: Readonly<Record<string, readonly [string, number, number]>> = {
  'flip-length-larger': ['A batch length that reaches beyond the end of the file', 8, 0x40],
  'flip-length-by-one': ['A batch length that is off by one', 11, 0x01],
  'flip-checksum': ['A bit of the checksum', 18, 0x04],
  'flip-codec': ['A bit of the codec in the attributes', 22, 0x01],
  'flip-control': ['The control bit in the attributes', 22, 0x20],
  'flip-last-offset-delta': ['A bit of the last offset delta', 26, 0x04],
  'flip-base-timestamp': ['A bit of the base timestamp', 33, 0x10],
  'flip-max-timestamp': ['A bit of the largest timestamp', 41, 0x10],
  'flip-producer-id': ['A bit of the producer id', 50, 0x01],
  'flip-producer-epoch': ['A bit of the producer epoch', 52, 0x01],
  'flip-sequence': ['A bit of the base sequence', 56, 0x01],
  'flip-count': ['A bit of the number of records', 60, 0x01],
  'flip-first-record': ['A bit of the first record', 64, 0x04],
  'flip-last-record': ['A bit of the last record', -3, 0x04],
};

/** Flips bits of batch `number` at this position; a negative position counts from the end of the batch. */
const flipIn =
  (number: number, at: number, mask?: number): Image['damage'] =>
  async (files) => {
    const { log, batch } = files.place(number);
    await files.flip(log, batch.position + (at < 0 ? batch.bytes.length + at : at), mask);
  };

/**
 * After a kill, recovery keeps only the batches before the damaged one. The checksum does not cover the magic
 * byte, so after its flip any part of the log may remain (AMB-RCV-1).
 */
export const flips: readonly Image[] = [
  {
    id: 'flip-magic',
    title: 'An unknown magic byte',
    requirement: 'RCV-003',
    after: 'kill',
    damage: flipIn(damaged, 16, 0x40),
    expected: { anyPart: true },
  },
  ...Object.entries(regions).map(
    ([id, [title, at, mask]]): Image => ({
      id,
      title,
      requirement: 'RCV-003',
      after: 'kill',
      damage: flipIn(damaged, at, mask),
      expected: { keeps: damaged },
    }),
  ),
];

/** Defines a flipped bit in a batch that a broker trusts after a clean stop (RCV-020). */
const trusted = (id: string, title: string, number: number): Image => ({
  id,
  title,
  requirement: 'RCV-020',
  after: 'stop',
  damage: flipIn(number, -10),
  expected: { corrupt: [number] },
});

/** After a clean stop the broker does not verify its log, so it serves the batch with the wrong checksum. */
export const trustedFlips: readonly Image[] = [
  trusted('flip-closed-marked', 'A bit of a record in a closed segment, with the marker', 3),
  trusted('flip-active-marked', 'A bit of a record in the active segment, with the marker', 11),
];
