/**
 * Checks one run of a library's log cleaner, by comparing the batches before and after it. `check` stops at a
 * difference, and `advise` goes on. A *row* is a record with a key that is neither a marker nor aborted.
 *
 * A cleaner chooses where a full offset map ends the cleaning, the base timestamp of a batch without a delete
 * horizon, and what happens exactly at a horizon.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type Compared, type Meaning, meaningOf } from '../../driver/checks/meaning.ts';
import type { LibraryArgs, LibraryOk } from '../../driver/library/operations.ts';
import type { Comparisons } from '../../faults/workload/comparisons.ts';
import {
  deleteHorizonMs,
  lastOffset,
  type ParsedBatch,
  type ParsedRecord,
  parseBatches,
  readBatches,
} from '../../wire/batch.ts';
import { isAborted, transactionsIn } from './drawn-log.ts';
import { without } from './lists.ts';
import { bytesText, recordText } from './record-text.ts';

export interface Cleaning {
  readonly segments: readonly (readonly ParsedBatch[])[];
  readonly before: readonly ParsedBatch[];
  readonly after: readonly ParsedBatch[];
  readonly invalidData: string | undefined;
  readonly nowMs: bigint;
  readonly lagMs: bigint;
  readonly deleteRetentionMs: bigint;
  readonly mostKeys: number;
  readonly firstDirtyOffset: bigint;
  /** Nothing from here on may be cleaned. */
  readonly uncleanableOffset: bigint;
  /** The ends of the segments that are entirely, and at least partly, below `uncleanableOffset`. */
  readonly wholeSegmentsOffset: bigint;
  readonly reachedOffset: bigint;
  /** The library says that everything below it is clean. */
  readonly cleanedOffset: bigint;
}

const lower = (a: bigint, b: bigint): bigint => (a < b ? a : b);
const higher = (a: bigint, b: bigint): bigint => (a > b ? a : b);
const recordsOf = (batches: readonly ParsedBatch[]): ParsedRecord[] =>
  batches.flatMap(({ records }) => records);
const isTombstone = ({ value }: ParsedRecord): boolean => value === null;
const hasNoKey = ({ key }: ParsedRecord): boolean => key === null;

/** Returns the batches of aborted transactions. */
const abortedIn = (batches: readonly ParsedBatch[]): ParsedBatch[] =>
  transactionsIn(batches)
    .filter(isAborted)
    .flatMap((each) => each.batches);

/** The records below an offset that have a key, and are neither markers nor aborted. */
function rowsIn(batches: readonly ParsedBatch[], endOffset: bigint): ParsedRecord[] {
  const committed = without(batches, abortedIn(batches)).filter(({ control }) => !control);
  return recordsOf(committed).filter(({ key, offset }) => key !== null && offset < endOffset);
}

/** Returns the last record of each key. */
const lastOfKeys = (rows: readonly ParsedRecord[]): ParsedRecord[] => [
  ...new Map(rows.map((row) => [bytesText(row.key), row])).values(),
];

/** Returns the records whose key has a later record. */
const overwritten = (rows: readonly ParsedRecord[]): ParsedRecord[] => without(rows, lastOfKeys(rows));

/** Returns the records with a key in the part that the cleaning has cleaned. */
const cleanedRows = ({ before, cleanedOffset }: Cleaning): ParsedRecord[] => rowsIn(before, cleanedOffset);

const offsetsOf = (records: readonly ParsedRecord[]): bigint[] => records.map(({ offset }) => offset);
const baseOffsetsOf = (batches: readonly ParsedBatch[]): bigint[] => batches.map((each) => each.baseOffset);
/** Returns the base offsets of those batches that the cleaning has removed. */
const lostBatches = ({ after }: Cleaning, batches: readonly ParsedBatch[]): bigint[] =>
  without(baseOffsetsOf(batches), baseOffsetsOf(after));
/** Returns the offsets of those records that the cleaning has removed. */
const missing = ({ after }: Cleaning, records: readonly ParsedRecord[]): bigint[] =>
  without(offsetsOf(records), offsetsOf(recordsOf(after)));
/** Returns the offsets of those records that remain in the cleaned part. */
const remaining = (cleaning: Cleaning, records: readonly ParsedRecord[]): bigint[] =>
  without(offsetsOf(records), missing(cleaning, records)).filter((offset) => offset < cleaning.cleanedOffset);

/** Makes a failure mark the batch with this offset. */
const marking = (offset: bigint | undefined, stated?: Meaning | Compared): Meaning => ({
  ...meaningOf(stated),
  ...(offset !== undefined && { field: `/batches/${offset}` }),
});

/** The arguments of a check that no offset is wrong. */
const none = (offsets: readonly bigint[], stated?: Compared) =>
  [offsets, [], marking(offsets[0], stated)] as const;

/** The horizon that the batch has, or else would get in this cleaning. */
const horizonOf = ({ nowMs, deleteRetentionMs }: Cleaning, batch: ParsedBatch): bigint =>
  deleteHorizonMs(batch) ?? nowMs + deleteRetentionMs;

/** Collects the facts of one cleaning from the arguments and the answer of `log.compact`. */
export function cleaningOf(args: LibraryArgs<'log.compact'>, answer: LibraryOk<'log.compact'>): Cleaning {
  const segments = args.segments.map(({ log }) => parseBatches(Buffer.from(log, 'base64')));
  const starts = args.segments.map(({ baseOffset }) => BigInt(baseOffset));
  const before = segments.flat();
  const [nowMs, lagMs, firstDirtyOffset] = [
    BigInt(args.now),
    BigInt(args.minCompactionLagMs),
    BigInt(args.firstDirtyOffset),
  ];
  const open = transactionsIn(before).find(({ marker }) => marker === undefined);
  const young = starts
    .slice(0, -1)
    .find(
      (_, at) =>
        lagMs > 0n &&
        starts[at + 1]! > firstDirtyOffset &&
        segments[at]!.some(({ maxTimestamp }) => maxTimestamp > nowMs - lagMs),
    );
  const limits = [open?.batches[0]?.baseOffset, young, starts.at(-1)].filter((each) => each !== undefined);
  const uncleanableOffset = higher(firstDirtyOffset, limits.reduce(lower));
  const { batches: after, error } = readBatches(Buffer.from(answer.batches, 'base64'));
  return {
    segments,
    before,
    after,
    invalidData: error ?? after.find((each) => each.error)?.error,
    nowMs,
    lagMs,
    deleteRetentionMs: BigInt(args.deleteRetentionMs),
    mostKeys: args.mostKeys,
    firstDirtyOffset,
    uncleanableOffset,
    wholeSegmentsOffset: higher(firstDirtyOffset, starts.findLast((start) => start <= uncleanableOffset)!),
    reachedOffset: starts.find((start) => start >= uncleanableOffset)!,
    cleanedOffset: BigInt(answer.firstDirtyOffset),
  };
}

/** Counts the distinct keys from the first dirty offset up to `endOffset`. */
const dirtyKeysBelow = ({ before, firstDirtyOffset }: Cleaning, endOffset: bigint): number =>
  lastOfKeys(rowsIn(before, endOffset).filter(({ offset }) => offset >= firstDirtyOffset)).length;

/** Whether the cleanable part has at least as many keys as the offset map holds. */
const fillsMap = (cleaning: Cleaning): boolean =>
  dirtyKeysBelow(cleaning, cleaning.uncleanableOffset) >= cleaning.mostKeys;

/** Whether the cleaner has ended, with room in its map, at a cleanable segment with a future timestamp. */
function stopsAtFutureSegment(cleaning: Cleaning): boolean {
  const { segments, cleanedOffset, wholeSegmentsOffset, nowMs } = cleaning;
  const next = segments.find((batches) => batches.some((batch) => lastOffset(batch) >= cleanedOffset)) ?? [];
  return (
    cleaning.lagMs === 0n &&
    !fillsMap(cleaning) &&
    cleanedOffset < wholeSegmentsOffset &&
    next.some(({ maxTimestamp }) => maxTimestamp > nowMs)
  );
}

/** Checks how far the cleaning has advanced the first dirty offset. */
function expectProgress({ check, advise }: Comparisons, cleaning: Cleaning): void {
  const { cleanedOffset, firstDirtyOffset, uncleanableOffset, wholeSegmentsOffset, mostKeys } = cleaning;
  const what = 'the first dirty offset';
  const end = { field: `/firstDirtyOffset/${lower(cleanedOffset, uncleanableOffset)}` };
  check.atMost('CMP-003', what, cleanedOffset, uncleanableOffset, end);
  if (stopsAtFutureSegment(cleaning))
    check(
      'CMP-019',
      `${what}, as a lag of 0 protects no segment (CMP-003),`,
      cleanedOffset,
      wholeSegmentsOffset,
      end,
    );
  // A cleaner may work on whole segments.
  check.atLeast(
    'CMP-019',
    what,
    cleanedOffset,
    fillsMap(cleaning) ? firstDirtyOffset : wholeSegmentsOffset,
    end,
  );
  advise.atLeast('CMP-013', what, cleanedOffset, lower(firstDirtyOffset + 1n, wholeSegmentsOffset), end);
  const keys = dirtyKeysBelow(cleaning, cleanedOffset);
  advise.atMost('CMP-013', 'the number of keys in one round', keys, mostKeys);
}

/** Checks that the cleaning has kept every record and marker that it must keep. */
function expectKept(
  { check }: Comparisons,
  cleaning: Cleaning,
  mayExpire: (tombstone: ParsedRecord) => boolean,
): void {
  const { before, after, uncleanableOffset, reachedOffset } = cleaning;
  const keeps = (requirement: RequirementId, what: string, records: readonly ParsedRecord[]): void =>
    check(requirement, what, ...none(missing(cleaning, records), 'lost-records'));
  const offsets = offsetsOf(recordsOf(after));
  const kept = recordsOf(before).filter(({ offset }) => offsets.includes(offset));
  const [found, wanted] = [recordsOf(after).map(recordText), kept.map(recordText)];
  const changed = offsets.find((_, index) => found[index] !== wanted[index]);
  check('CMP-002', 'the records', found, wanted, marking(changed, 'records'));
  keeps('CMP-003', `the offsets that are missing from ${uncleanableOffset} on`, [
    ...rowsIn(before, reachedOffset).filter(({ offset }) => offset >= uncleanableOffset),
    ...recordsOf(before).filter(({ offset }) => offset >= reachedOffset),
  ]);
  const last = lastOfKeys(rowsIn(before, uncleanableOffset));
  const valuesIn = (batches: readonly ParsedBatch[]): ParsedRecord[] =>
    lastOfKeys(rowsIn(batches, uncleanableOffset)).filter((row) => !isTombstone(row));
  keeps('CMP-001', 'the offsets of last values that are missing', valuesIn(before));
  const young = recordsOf(before.filter((batch) => horizonOf(cleaning, batch) > cleaning.nowMs));
  keeps(
    'CMP-004',
    'the offsets of recent tombstones that are missing',
    last.filter((row) => young.includes(row) && !mayExpire(row)),
  );
  const table = (batches: readonly ParsedBatch[]): string[] => valuesIn(batches).map(recordText).sort();
  check('CMP-006', 'the committed values by key', table(after), table(before), 'records');
  const needed = transactionsIn(before)
    .filter(({ batches }) => lostBatches(cleaning, batches).length < batches.length)
    .flatMap(({ marker }) => marker?.records ?? []);
  check(
    'CMP-006',
    'the offsets of needed markers that are missing',
    ...none(missing(cleaning, needed), 'records'),
  );
}

/**
 * Checks that the cleaning has removed what it should, such as overwritten records and expired tombstones.
 */
function expectRemoved({ advise }: Comparisons, cleaning: Cleaning): void {
  const { before, cleanedOffset, firstDirtyOffset, nowMs } = cleaning;
  const removes = (requirement: RequirementId, what: string, records: readonly ParsedRecord[]): void =>
    advise(requirement, `the offsets of ${what} that remain`, ...none(remaining(cleaning, records)));
  removes('CMP-019', 'overwritten records', overwritten(cleanedRows(cleaning)));
  removes('CMP-006', 'aborted records', recordsOf(abortedIn(before)));
  removes('CMP-021', 'records without a key', recordsOf(before).filter(hasNoKey));
  if (cleanedOffset === firstDirtyOffset) return;
  const expired = before.filter((batch) => horizonOf(cleaning, batch) < nowMs);
  removes('CMP-005', 'expired tombstones', recordsOf(expired).filter(isTombstone));
  removes('CMP-032', 'expired markers', recordsOf(expired.filter(({ control }) => control)));
}

const keptFields = [
  'baseOffset',
  'lastOffsetDelta',
  'producerId',
  'producerEpoch',
  'baseSequence',
  'partitionLeaderEpoch',
  'magic',
  'timestampType',
  'transactional',
  'control',
  'crcValid',
] as const;
/** Returns the header fields that a cleaning must not change. */
const keptOf = (batch: ParsedBatch): object =>
  Object.fromEntries(keptFields.map((name) => [name, batch[name]]));

/** Checks the header of a cleaned batch against the original, and its delete horizon. */
function expectHeader({ check, advise }: Comparisons, cleaning: Cleaning, batch: ParsedBatch): void {
  const { before, cleanedOffset, firstDirtyOffset } = cleaning;
  const { baseOffset, records, maxTimestamp, codec, control } = batch;
  const old = before.findLast((each) => each.baseOffset <= baseOffset) ?? before[0]!;
  const of = `of the batch at ${baseOffset}`;
  check(
    records.length === 0 ? 'CMP-008' : 'CMP-016',
    `the header ${of}`,
    keptOf(batch),
    keptOf(old),
    marking(baseOffset),
  );
  if (records.length === 0) {
    advise('CMP-008', `the max timestamp ${of}`, maxTimestamp, old.maxTimestamp, marking(baseOffset));
    return;
  }
  advise(
    'CMP-016',
    `the max timestamp ${of}`,
    maxTimestamp,
    records.map(({ timestamp }) => timestamp).reduce(higher),
    marking(baseOffset),
  );
  advise(
    'CMP-017',
    `the codec ${of}`,
    codec,
    old.codec,
    marking(baseOffset, { isVacuous: old.codec === 'none' }),
  );
  const isCleaned = lastOffset(batch) < cleanedOffset && cleanedOffset > firstDirtyOffset;
  const expires = control
    ? !transactionsIn(before).some(({ marker }) => marker === old)
    : records.some(isTombstone);
  if (expires && (isCleaned || deleteHorizonMs(batch) !== undefined))
    advise(
      control ? 'CMP-032' : 'CMP-005',
      `the delete horizon ${of}`,
      deleteHorizonMs(batch) ?? 'none',
      horizonOf(cleaning, old),
      marking(baseOffset),
    );
}

/**
 * Checks that the cleaning has kept the last batches, and markers before their horizon. A broker rebuilds the
 * state of its producers, and a consumer finds its next offset, from these batches.
 */
function expectLastBatches({ advise }: Comparisons, cleaning: Cleaning): void {
  const { before, after, nowMs, cleanedOffset, reachedOffset } = cleaning;
  const keeps = (requirement: RequirementId, what: string, batches: readonly ParsedBatch[]): void =>
    advise(
      requirement,
      `the base offsets of ${what} that are missing`,
      ...none(lostBatches(cleaning, batches)),
    );
  const newest = new Map(
    before.filter(({ producerId }) => producerId >= 0n).map((each) => [each.producerId, each]),
  );
  const last = [...newest.values()].map(
    (batch) =>
      before.findLast(
        ({ producerId, producerEpoch, control }) =>
          !control && producerId === batch.producerId && producerEpoch === batch.producerEpoch,
      ) ?? batch,
  );
  const withData = last.filter(({ control }) => !control);
  keeps('CMP-007', 'last batches of producers', withData);
  // A log that is loaded from its segments learns no producer from a marker that is already empty.
  const headers = [
    ...last.filter(({ control, records }) => control && records.length > 0),
    ...before.filter((batch) => lastOffset(batch) + 1n === reachedOffset && cleanedOffset === reachedOffset),
  ];
  keeps('CMP-032', 'needed headers', headers);
  const malformed = after.filter(
    ({ records, codec, baseTimestamp }) =>
      records.length === 0 && (codec !== 'none' || baseTimestamp !== -1n),
  );
  advise(
    'CMP-008',
    'the base offsets of empty batches with a codec or a base timestamp',
    ...none(baseOffsetsOf(malformed)),
  );
  const markers = recordsOf(before.filter((batch) => batch.control && horizonOf(cleaning, batch) > nowMs));
  advise(
    'CMP-032',
    'the offsets of markers that are missing before their horizon',
    ...none(missing(cleaning, markers)),
  );
}

/**
 * Checks one cleaning against all rules of compaction. `mayExpire` is for a cleaner that stores no
 * horizon in its batches.
 */
export function expectCleaning(
  checks: Comparisons,
  cleaning: Cleaning,
  mayExpire: (tombstone: ParsedRecord) => boolean = () => false,
): void {
  checks.check('CMP-016', 'the invalid data', cleaning.invalidData ?? 'none', 'none');
  expectKept(checks, cleaning, mayExpire);
  expectProgress(checks, cleaning);
  for (const batch of cleaning.after) expectHeader(checks, cleaning, batch);
  expectLastBatches(checks, cleaning);
  expectRemoved(checks, cleaning);
}

/** Returns the original batches of the part that the cleaning has cleaned. */
const cleanedIn = ({ before, cleanedOffset }: Cleaning): ParsedBatch[] =>
  before.filter((batch) => lastOffset(batch) < cleanedOffset);
/** Whether the last record of a key in the cleaned part is a tombstone. */
const hasTombstone = (cleaning: Cleaning): boolean => lastOfKeys(cleanedRows(cleaning)).some(isTombstone);
/** Whether the cleaning has removed any record. */
const hasRemoved = ({ before, after }: Cleaning): boolean =>
  recordsOf(after).length < recordsOf(before).length;

/** For each requirement, whether a cleaning has met its condition. */
const conditions: Partial<Record<RequirementId, (cleaning: Cleaning) => boolean>> = {
  'CMP-001': (cleaning) => cleanedRows(cleaning).length > 0,
  'CMP-002': hasRemoved,
  'CMP-003': (cleaning) =>
    recordsOf(cleaning.before).some(({ offset }) => offset >= cleaning.uncleanableOffset),
  'CMP-004': hasTombstone,
  'CMP-005': hasTombstone,
  'CMP-006': (cleaning) => cleanedIn(cleaning).some(({ transactional }) => transactional),
  'CMP-007': (cleaning) =>
    cleanedIn(cleaning).some(({ producerId, control }) => producerId >= 0n && !control),
  'CMP-008': ({ after }) => after.some(({ records }) => records.length === 0),
  'CMP-013': fillsMap,
  'CMP-016': hasRemoved,
  'CMP-017': (cleaning) => hasRemoved(cleaning) && cleanedIn(cleaning).some(({ codec }) => codec !== 'none'),
  'CMP-019': (cleaning) => overwritten(cleanedRows(cleaning)).length > 0,
  'CMP-021': (cleaning) => recordsOf(cleanedIn(cleaning)).some(hasNoKey),
  'CMP-032': (cleaning) => cleanedIn(cleaning).some(({ control }) => control),
};

export const cleaningRequirements = Object.keys(conditions) as RequirementId[];

/** Says for each requirement whether its condition has occurred in the cleaning. */
export const conditionsIn = (cleaning: Cleaning): Record<string, boolean> =>
  Object.fromEntries(Object.entries(conditions).map(([id, occurs]) => [id, occurs(cleaning)]));
