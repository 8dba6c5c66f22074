/** Valid records whose lengths and deltas lie on both sides of each size of a varint. */
import type { RecordSpec } from '../../wire/build-batch.ts';

const filled = (length: number): Uint8Array =>
  Uint8Array.from({ length }, (_, at) => (at * 7 + length) % 251);

/** A zig-zag varint grows by one byte at each of these numbers. */
const steps = [6n, 13n, 20n, 27n, 34n, 41n, 48n, 55n].map((bits) => 2n ** bits);

/** Also where an int32 ends, and where a double loses digits. */
const distances = [...steps, 2n ** 31n, 2n ** 32n, 2n ** 51n, 2n ** 52n, 2n ** 53n, 2n ** 61n]
  .flatMap((step) => [step - 1n, step, step + 1n])
  .sort((a, b) => Number(a - b));

const lengths = [0, 1, 24, 25, 55, 56, 57, 58, 63, 64, 127, 128, 8_191, 8_192];

const timed = (timestamps: readonly bigint[]): RecordSpec[] =>
  timestamps.map((timestamp) => ({ key: 'k', value: 'v', timestamp }));

/** The records of one batch each, by what is extreme in them. */
export const extremes = (now: bigint): Readonly<Record<string, readonly RecordSpec[]>> => ({
  'rising timestamps': timed([now, ...distances.map((distance) => now + distance)]),
  'falling timestamps': timed([0n, ...distances].map((distance) => 2n ** 62n - distance)),
  'the largest timestamp': timed([0n, 2n ** 63n - 1n, 2n ** 62n, 2n ** 62n - 1n]),
  'the largest timestamp first': timed([2n ** 63n - 1n, 0n, -1n]),
  'timestamps around 2^53': timed([2n ** 53n - 2n, 2n ** 53n + 1n, 2n ** 53n - 1n, 5n]),
  keys: lengths.map((length) => ({ key: filled(length), value: null, timestamp: now })),
  values: lengths.map((length) => ({ key: null, value: filled(length), timestamp: now })),
  headers: lengths.map((length) => ({
    timestamp: now,
    headers: [
      { key: 'h'.repeat(length), value: null },
      { key: '', value: filled(length) },
    ],
  })),
  'numbers of headers': [1, 63, 64].map((count) => ({
    timestamp: now,
    headers: Array.from({ length: count }, () => ({ key: '', value: null })),
  })),
  'many records': timed(Array.from({ length: 600 }, () => now)),
});

/** A topic that takes and keeps records of any time. */
export const anyTime = {
  'retention.ms': '-1',
  'message.timestamp.after.max.ms': '9223372036854775807',
};
