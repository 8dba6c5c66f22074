/**
 * Cases on a library that stores a log in a directory: its offsets, its reads, and what is left after a kill.
 *
 * Shape   `log/torn-tail` and `log/flipped-bit` apply to libraries that store complete batches in a file of
 *         any name, as Kafka does.
 */
import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { CaseEnded, untestable } from '../../../driver/endings.ts';
import { LastWrite } from '../../../properties/library/last-write.ts';
import {
  fileEndingWith,
  filesIn,
  isSegment,
  withoutSegments,
} from '../../../properties/library/log-damage.ts';
import { buildBatch, parseBatches } from '../../../wire/batch.ts';
import { defineLibraryCase, type LibraryCase, type LibraryContext } from '../library-case.ts';

const segmentBytes = 1_000_000;

/** A batch with one record for each value. */
const batchOf = (...values: readonly string[]): string =>
  buildBatch({ records: values.map((value) => ({ key: null, value })) }).toBase64();

/** The records of the batches, as offset and value. */
const recordsIn = (batches: string): [string, string][] =>
  parseBatches(Uint8Array.fromBase64(batches)).flatMap(({ records }) =>
    records.map(({ offset, value }): [string, string] => [
      String(offset),
      Buffer.from(value ?? []).toString(),
    ]),
  );

const contents: readonly (readonly string[])[] = [['a'], ['b', 'c', 'd'], ['e', 'f']];
const records = contents.flat().map((value, offset): [string, string] => [String(offset), value]);

/** Opens a new log and appends six records in three batches. Returns the base offsets. */
async function filledLog({ call, directory }: LibraryContext, bytes = segmentBytes): Promise<string[]> {
  await call('log.open', { directory, segmentBytes: bytes });
  const offsets: string[] = [];
  for (const values of contents) {
    const { baseOffset } = await call('log.append', { batch: batchOf(...values) });
    offsets.push(baseOffset);
  }
  return offsets;
}

/** All records, read as a consumer does: each read begins behind the last one. */
async function readAll({ call }: LibraryContext, end: string): Promise<[string, string][]> {
  const found: [string, string][] = [];
  while (found.length < Number(end)) {
    const { batches } = await call('log.read', { offset: String(found.length), maxBytes: 100 });
    const next = recordsIn(batches).slice(0, Number(end));
    if (next.length === 0) break;
    found.push(...next);
  }
  return found;
}

const appended = defineLibraryCase({
  id: 'log/append-and-read',
  why: 'The offset identifies a record for as long as it exists.',
  checks: ['PRD-007', 'PRD-009'],
  operations: ['log.open', 'log.append', 'log.read'],
  async run(context) {
    const { expect } = context;
    const offsets = await filledLog(context);
    expect('PRD-007', offsets, 'the base offsets of batches with 1, 3 and 2 records').equals(['0', '1', '4']);
    expect('PRD-009', await readAll(context, '6'), 'the records').equals(records);
  },
});

const segmented = defineLibraryCase({
  id: 'log/read-across-segments',
  why: 'A reader must not notice where a segment ends.',
  checks: ['PRD-009'],
  operations: ['log.open', 'log.append', 'log.read'],
  async run(context) {
    await filledLog(context, 100);
    context.expect('PRD-009', await readAll(context, '6'), 'the records of three segments').equals(records);
  },
});

const outside = defineLibraryCase({
  id: 'log/read-outside',
  why: 'At the end of the log a consumer waits; outside it has to choose a new position.',
  checks: ['FET-001'],
  operations: ['log.open', 'log.append', 'log.read'],
  async run(context) {
    const { call, errorOf, expect } = context;
    await filledLog(context);
    const { batches } = await call('log.read', { offset: '6', maxBytes: 100 });
    expect('FET-001', batches, 'the batches at the log end offset').equals('');
    for (const offset of ['7', '-1', '9223372036854775807'])
      expect(
        'FET-001',
        await errorOf('log.read', { offset, maxBytes: 100 }),
        `the error at offset ${offset}`,
      ).equals('OFFSET_OUT_OF_RANGE');
  },
});

const limited = defineLibraryCase({
  id: 'log/read-limits',
  why: 'One large batch must not stop a consumer, and a small limit must not be exceeded by more than that.',
  checks: ['FET-004', 'FET-005'],
  operations: ['log.open', 'log.append', 'log.read'],
  async run(context) {
    const { call, expect } = context;
    await filledLog(context);
    const { batches } = await call('log.read', { offset: '0', maxBytes: 0 });
    expect('FET-004', recordsIn(batches), 'the records with maxBytes 0').equals(records.slice(0, 1));
    const firstBytes = Uint8Array.fromBase64(batches).length;
    const more = await call('log.read', { offset: '0', maxBytes: firstBytes + 1 });
    expect('FET-005', recordsIn(more.batches), 'the records where one batch fits').equals(
      records.slice(0, 1),
    );
  },
});

const killed = defineLibraryCase({
  id: 'log/killed',
  why: 'Replication relies on flushed records.',
  checks: ['RCV-001'],
  operations: ['log.open', 'log.append', 'log.read', 'log.flush'],
  kills: true,
  async run(context) {
    const { call, kill, expect, directory } = context;
    await filledLog(context);
    await call('log.flush', {});
    await kill();
    const { logEndOffset } = await call('log.open', { directory, segmentBytes });
    expect('RCV-001', logEndOffset, 'the log end offset after the kill').equals('6');
    expect('RCV-001', await readAll(context, '6'), 'the records after the kill').equals(records);
  },
});

/** How many bytes are cut off the end of the last write. */
const lostBytes: Readonly<Record<string, number>> = { 'one-byte': 1, half: 40, 'nearly-all': Infinity };

const tornWrite = defineLibraryCase({
  id: 'log/torn-write',
  why: 'A log that appends behind the remains of an interrupted write loses these records at its next start.',
  checks: ['RCV-001'],
  operations: ['log.open', 'log.append', 'log.read', 'log.flush'],
  axes: { lost: Object.keys(lostBytes) },
  kills: true,
  async run(context) {
    const { call, kill, expect, directory, axis } = context;
    const reopened = async (): Promise<[string, string][]> =>
      await readAll(context, (await call('log.open', { directory, segmentBytes })).logEndOffset);
    await filledLog(context);
    await call('log.flush', {});
    // Append one more batch, kill the library, and cut off the end of that write. The flushed records must
    // survive, and so must a batch that is appended after the recovery.
    const write = new LastWrite(directory);
    await call('log.append', { batch: batchOf('torn') });
    if (!write.hasBegun) await call('log.flush', {});
    if (!(await write.tear(kill, lostBytes[axis.lost!]!)))
      untestable('capability', 'no write could be torn: the library does more than append to a file');
    context.noteDamage('the end of the last write is lost');
    const recovered = await reopened();
    // The batch is complete if only bytes behind it were lost.
    const kept = recovered.length > records.length ? [...records, ['6', 'torn']] : records;
    expect('RCV-001', recovered, 'the records after a torn write', 'log').equals(kept).orStop();
    await call('log.append', { batch: batchOf('next') });
    await call('log.flush', {});
    await kill();
    const label = 'the records after a torn write, a flushed append and another kill';
    expect('RCV-001', await reopened(), label, 'log').equals([...kept, [String(kept.length), 'next']]);
  },
});

/** The file that consists of the batches of the log. Without one the case does not apply. */
function segmentOf(directory: string): { path: string; bytes: Buffer } {
  const path = filesIn(directory)
    .filter(isSegment)
    .findLast((each) => isLog(readFileSync(each)));
  if (path === undefined) throw new CaseEnded({ kind: 'inapplicable', reason: withoutSegments });
  return { path, bytes: readFileSync(path) };
}

function isLog(bytes: Uint8Array): boolean {
  try {
    return parseBatches(bytes).length > 0;
  } catch {
    return false;
  }
}

/**
 * Kills the library, damages the file and opens the log again. A flush may move the recovery point, so only a
 * log that buffers gets one.
 */
async function afterDamage(
  context: LibraryContext,
  damage: (path: string, bytes: Buffer) => void,
): Promise<{ logEndOffset: string; next: string }> {
  const { call, kill, directory } = context;
  await filledLog(context);
  const [last] = parseBatches(Uint8Array.fromBase64(batchOf(...contents.at(-1)!)));
  if (fileEndingWith(directory, last!) === undefined) await call('log.flush', {});
  await kill();
  const { path, bytes } = segmentOf(directory);
  damage(path, bytes);
  const { logEndOffset } = await call('log.open', { directory, segmentBytes });
  const { baseOffset: next } = await call('log.append', { batch: batchOf('g') });
  return { logEndOffset, next };
}

const torn = defineLibraryCase({
  id: 'log/torn-tail',
  why: 'A crash can leave half a batch; records appended after it could not be read.',
  checks: ['RCV-002'],
  operations: ['log.open', 'log.append', 'log.flush'],
  kills: true,
  async run(context) {
    // Cut five bytes off the last batch, which has the offsets 4 and 5. The log must continue at offset 4.
    const found = await afterDamage(context, (path, bytes) => truncateSync(path, bytes.length - 5));
    context
      .expect('RCV-002', found, 'the log end offset and the next offset after the last batch was cut')
      .equals({ logEndOffset: '4', next: '4' });
  },
});

const flipped = defineLibraryCase({
  id: 'log/flipped-bit',
  why: 'Records after the damage may depend on the lost ones.',
  checks: ['RCV-003'],
  operations: ['log.open', 'log.append', 'log.flush'],
  kills: true,
  async run(context) {
    const found = await afterDamage(context, (path, bytes) => {
      // Flip a bit behind the 61 bytes of the header of the second batch. Only the first batch, with offset
      // 0, may stay.
      const second = parseBatches(bytes)[1]!.position;
      writeFileSync(path, bytes.with(second + 65, bytes[second + 65]! ^ 1));
    });
    context
      .expect(
        'RCV-003',
        found,
        'the log end offset and the next offset after a bit of the second batch was flipped',
      )
      .equals({ logEndOffset: '1', next: '1' });
  },
});

export const logCases: readonly LibraryCase[] = [
  appended,
  segmented,
  outside,
  limited,
  killed,
  tornWrite,
  torn,
  flipped,
];
