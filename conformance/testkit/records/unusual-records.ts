/**
 * The table of valid but unusual records. Every path that reads or rewrites a batch has a case that sends all
 * its rows: `records/extreme-values`, and `unusual-records` in `compaction`, `retention`, `reassignment` and
 * `log`.
 *
 * Shape   a row is one batch. Lengths and deltas lie on both sides of each size of a varint.
 * Units   timestamps are milliseconds since 1970; sizes are bytes.
 */
import { errorRow, errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { parseBatches } from '../../wire/batch.ts';
import type { RecordSpec } from '../../wire/build-batch.ts';
import { wallClock } from './appends.ts';
import { batch, type Content, contents } from './batches.ts';

const filled = (length: number): Uint8Array =>
  Uint8Array.from({ length }, (_, at) => (at * 7 + length) % 251);

/** A zig-zag varint grows by one byte at each of these numbers. */
const steps = [6n, 13n, 20n, 27n, 34n, 41n, 48n, 55n].map((bits) => 2n ** bits);

/** The distances between timestamps, also where an int32 ends, and where a double loses digits. */
const distances = [...steps, 2n ** 31n, 2n ** 32n, 2n ** 51n, 2n ** 52n, 2n ** 53n, 2n ** 61n]
  .flatMap((step) => [step - 1n, step, step + 1n])
  .sort((a, b) => Number(a - b));

const lengths = [0, 1, 24, 25, 55, 56, 57, 58, 63, 64, 127, 128, 8_191, 8_192];

const timed = (timestamps: readonly bigint[]): RecordSpec[] =>
  timestamps.map((timestamp) => ({ key: 'k', value: 'v', timestamp }));

/** How far a timestamp lies in the future: half of what Apache Kafka accepts by default. */
const aheadMs = 1_800_000n;

/** The records of one batch each, by what is unusual in them. The first row has rising timestamps. */
export const unusualRecords = (now: bigint): Readonly<Record<string, readonly RecordSpec[]>> => ({
  'rising timestamps': timed([now, ...distances.map((distance) => now + distance)]),
  'falling timestamps': timed([0n, ...distances].map((distance) => 2n ** 62n - distance)),
  'the largest timestamp': timed([0n, 2n ** 63n - 1n, 2n ** 62n, 2n ** 62n - 1n]),
  'the largest timestamp first': timed([2n ** 63n - 1n, 0n, -1n]),
  'timestamps around 2^53': timed([2n ** 53n - 2n, 2n ** 53n + 1n, 2n ** 53n - 1n, 5n]),
  'timestamps from a clock that is ahead': timed([now + aheadMs, now + aheadMs + 1n]),
  'no timestamps': timed([-1n, -1n]),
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

/** The setting with which a topic takes records of any time. Without it, some rows may be left out. */
export const anyTimestampSettings = { 'message.timestamp.after.max.ms': '9223372036854775807' };

/** The options of a topic that takes records of any time, and deletes none. */
export const keptAtAnyTime = { configs: { 'retention.ms': '-1' }, optionalConfigs: anyTimestampSettings };

/** A segment of this size has room for the largest row. */
export const roomForAnyRow = 65_536;

/**
 * Appends each row to partition 0, after `change`, and returns the records of each. It leaves out a row that
 * the broker refuses, which `records/extreme-values` judges.
 */
export async function storeUnusual(
  { client, noteGap, untestable }: CaseContext,
  topic: string,
  change = (row: readonly RecordSpec[], _name: string): readonly RecordSpec[] => row,
): Promise<Content[][]> {
  const stored: Content[][] = [];
  for (const [name, row] of Object.entries(unusualRecords(await wallClock(client)))) {
    const sent = change(row, name);
    const { errorCode, baseOffset } = await client.produce(topic, 0, batch(sent));
    const refusal = `a batch with ${name} was answered with ${errorText(errorCode)}`;
    if (errorCode === NONE) stored.push(contents(parseBatches(batch(sent, { baseOffset }))));
    else if (errorRow(errorCode)?.retriable) untestable(refusal);
    else noteGap('not-offered', refusal, []);
  }
  if (stored.length === 0) untestable('the broker has refused every batch');
  return stored;
}

/** Expects a lookup for the largest timestamp of each row to find the first record that is so late. */
export async function lookUpEachRow(
  { client, expect, canCheck, eachExample }: CaseContext,
  topic: string,
  rows: readonly (readonly Content[])[],
  when: string,
): Promise<void> {
  if (!canCheck({ ListOffsets: 1 }, 'LOF-003')) return;
  const times = rows.map((row) =>
    row.reduce((most, { timestamp }) => (timestamp > most ? timestamp : most), 0n),
  );
  await eachExample(new Set(times), async (time) => {
    const { errorCode, offset } = await client.listOffset(topic, 0, time);
    const wanted = rows.flat().find(({ timestamp }) => timestamp >= time)!;
    expect('LOF-003', [errorCode, offset], `error code and offset for the time ${time} ${when}`, [
      'error',
    ]).equals([NONE, wanted.offset]);
  });
}
