/**
 * A model for a library under test. Its random steps let indexes grow, and search them at and just beside
 * their entries. They also build the indexes of a drawn segment from its batches.
 */

import type { LibraryArgs, LibraryOk } from '../../driver/library/operations.ts';
import { inspectDirectory } from '../../inspect/check-directory.ts';
import { offsetEntries, timeEntries } from '../../inspect/index-entries.ts';
import { memoryTree } from '../../inspect/source.ts';
import { lastOffset, type ParsedBatch } from '../../wire/batch.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { stepKind } from '../scenarios/model.ts';
import { bytesOf, DrawnLog, fileOf, logSteps, type Segment, writing } from './drawn-log.ts';
import { type LibraryModel, noFinalChecks } from './library-model.ts';
import { nth } from './lists.ts';

interface Entry {
  readonly offset: number;
  readonly position: number;
  readonly timestamp: number;
}

class IndexedLog extends DrawnLog {
  /** The start of the segment, and then the entries of both indexes. */
  entries: Entry[] = [{ offset: 0, position: 0, timestamp: this.nowMs }];
}

const restart = stepKind(
  3,
  { baseOffset: oneOf(0, 100, 2 ** 31 - 2, 2 ** 40) },
  async (log: IndexedLog, { baseOffset }) => {
    log.entries = [{ offset: baseOffset, position: 0, timestamp: log.nowMs }];
  },
);

const add = stepKind(
  12,
  { count: oneOf(1, 1, 1, 2, 5, 600), gap: oneOf(1, 2, 1_000) },
  async ({ entries }: IndexedLog, { count, gap }) => {
    for (let left = count; left > 0 && entries.length < 1_500; left--) {
      const { offset, position, timestamp } = entries.at(-1)!;
      entries.push({ offset: offset + gap, position: position + 4_097, timestamp: timestamp + gap });
    }
  },
);

/**
 * Looks up the offset and the time of one entry plus `beside`, and expects the last entry that is not above
 * them.
 */
const lookUp = stepKind(
  24,
  {
    entry: between(0, 1_500),
    fromEnd: oneOf(false, true),
    isNearEdge: oneOf(true, false),
    beside: oneOf(0, -1, 1, 2 ** 32),
  },
  async ({ context, entries: all }: IndexedLog, { entry, fromEnd, isNearEdge, beside }) => {
    const [start, ...entries] = all;
    const baseOffset = String(start!.offset);
    const near = nth(fromEnd ? all.toReversed() : all, isNearEdge ? entry % 2 : entry)!;
    const offset = Math.max(0, near.offset + beside);
    const offsetEntry = (each: Entry) => ({ offset: String(each.offset), position: each.position });
    const byOffset = await context.ask('offsetIndex.lookup', {
      baseOffset,
      entries: entries.map(offsetEntry),
      offset: String(offset),
    });
    const below = entries.findLast((each) => each.offset <= offset) ?? start!;
    if (byOffset) context.check('IDX-006', `the entry for offset ${offset}`, byOffset, offsetEntry(below));
    const timestamp = near.timestamp + beside;
    const timeEntry = (each: Entry) => ({ timestamp: String(each.timestamp), offset: String(each.offset) });
    const byTime = await context.ask('timeIndex.lookup', {
      baseOffset,
      entries: entries.map(timeEntry),
      timestamp: String(timestamp),
    });
    const before = entries.findLast((each) => each.timestamp <= timestamp) ?? { ...start!, timestamp: -1 };
    if (byTime) context.check('IDX-006', `the entry for time ${timestamp}`, byTime, timeEntry(before));
    if (!byOffset && !byTime) context.skipStep('the library does not offer or support these lookups');
  },
);

/**
 * The entries of the indexes of a closed segment, and what the inspector finds wrong with them, by
 * requirement.
 */
export function inspectIndexes(args: LibraryArgs<'index.build'>, built: LibraryOk<'index.build'>) {
  const [index, timeIndex] = [
    Uint8Array.fromBase64(built.offsetIndex),
    Uint8Array.fromBase64(built.timeIndex),
  ];
  const name = args.baseOffset.padStart(20, '0');
  const files = new Map([
    [`${name}.log`, Uint8Array.fromBase64(args.log)],
    [`${name}.index`, index],
    [`${name}.timeindex`, timeIndex],
  ]);
  const { findings } = inspectDirectory(memoryTree(files), { name: 't-0', stop: 'clean' });
  const faults = (requirement: string): string[] =>
    findings
      .filter((each) => each.requirement === requirement && each.severity !== 'note')
      .map(({ message }) => message);
  const positions = offsetEntries(index).map(({ position }) => position);
  const tooNear = positions.slice(1).filter((each, at) => each - positions[at]! <= args.indexIntervalBytes);
  const times = timeEntries(timeIndex).map(
    ({ timestamp, relative }) => `${timestamp} at offset ${BigInt(args.baseOffset) + BigInt(relative)}`,
  );
  return { faults, positions, tooNear, times };
}

/** The entries that Apache Kafka adds. */
function entriesOfApache(
  { batches }: Segment,
  intervalBytes: number,
): { positions: number[]; times: string[] } {
  const positions: number[] = [];
  const times = new Set<string>();
  let newest: ParsedBatch = batches[0]!;
  let position = 0;
  const addTime = (): void => void times.add(`${newest.maxTimestamp} at offset ${lastOffset(newest)}`);
  for (const batch of batches) {
    if (batch.maxTimestamp > newest.maxTimestamp) newest = batch;
    if (position - (positions.at(-1) ?? 0) > intervalBytes) {
      positions.push(position);
      addTime();
    }
    position += batch.bytes.length;
  }
  addTime();
  return { positions, times: [...times] };
}

/**
 * Lets the library index the last segment that has batches. The index interval is the size of its first few
 * batches, or one byte less.
 */
const build = stepKind(
  16,
  { batchesInInterval: between(0, 3), beside: oneOf(0, -1) },
  async ({ context, segments }: IndexedLog, step) => {
    const segment = segments.findLast(({ batches }) => batches.length > 0);
    if (segment === undefined) return context.skipStep('the log is empty');
    const indexIntervalBytes = Math.max(
      0,
      bytesOf({ ...segment, batches: segment.batches.slice(0, step.batchesInInterval) }).length + step.beside,
    );
    const args = { ...fileOf(segment), indexIntervalBytes };
    const built = await context.ask('index.build', args);
    if (built === undefined)
      return context.skipStep('the library does not offer or support this index.build');
    const { faults, positions, tooNear, times } = inspectIndexes(args, built);
    context.check('IDX-001', 'what is wrong with the offset index', faults('IDX-001'), []);
    context.check('IDX-003', 'what is wrong with the time index', faults('IDX-003'), [], {
      field: '/timeIndex',
    });
    context.occurred({
      'IDX-001': positions.length > 0,
      'IDX-002': positions.length > 1,
      'IDX-003': times.length > 0,
    });
    context.advise('IDX-002', 'the positions that are too near to the one before', tooNear, []);
    const ofApache = entriesOfApache(segment, indexIntervalBytes);
    context.advise('IDX-007', 'the positions in the offset index', positions, ofApache.positions);
    context.advise('IDX-007', 'the entries of the time index', times, ofApache.times, {
      field: '/timeIndex',
    });
  },
);

export const indexes: LibraryModel<IndexedLog> = {
  name: 'indexes',
  why: 'A read begins at the entry that an index returns, so an entry that is too high hides records.',
  checks: ['IDX-006', 'IDX-001', 'IDX-002', 'IDX-003', 'IDX-007'],
  conditional: ['IDX-001', 'IDX-002', 'IDX-003'],
  operations: [],
  anyOperations: ['offsetIndex.lookup', 'timeIndex.lookup', 'index.build'],
  steps: {
    'new-index': restart,
    add,
    'look-up': lookUp,
    ...logSteps({ 'new-log': 1, 'new-clock': 1, roll: 2, wait: 8, renumber: 4 }),
    write: writing(48, oneOf(0)),
    build,
  },
  begin: async (context) => new IndexedLog(context),
  end: noFinalChecks,
};
