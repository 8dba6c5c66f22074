/** A log with keys, tombstones and transactions is cleaned again and again. Each round begins with the batches that the last one has left. */
import {
  deleteHorizonMs,
  lastOffset,
  type ParsedBatch,
  type ParsedRecord,
  readBatches,
} from '../../wire/batch.ts';
import { oneOf } from '../scenarios/fields.ts';
import { stepKind } from '../scenarios/model.ts';
import {
  DrawnLog,
  ending,
  isAborted,
  largestTimestampOf,
  rolling,
  transactionsIn,
  waiting,
  writing,
} from './drawn-log.ts';
import { type LibraryModel, type LibraryStage, noFinalChecks } from './library-model.ts';

const deleteRetentionMs = 1_000;
/** More than the steps draw. */
const allKeys = 100;

class CleanedLog extends DrawnLog {
  firstDirtyOffset = 0;
  /** For each offset, the time of the first round that may have reached it. */
  readonly reachedAtMs: number[] = [];
}

/** One round, with the offsets that limit it. */
interface Round {
  readonly log: CleanedLog;
  readonly stage: LibraryStage;
  readonly before: readonly ParsedBatch[];
  readonly after: readonly ParsedBatch[];
  /** Nothing from here on may be cleaned. */
  readonly uncleanableOffset: number;
  /** The end of the last segment with a record below `uncleanableOffset`. */
  readonly reachedOffset: number;
  /** Everything below it must have been cleaned. */
  readonly cleanedOffset: number;
}

const textOf = (bytes: Uint8Array | null): string =>
  bytes === null ? 'null' : Buffer.from(bytes).toString('latin1');
const lineOf = ({ offset, timestamp, key, value }: ParsedRecord): string =>
  `${offset}@${timestamp} ${textOf(key)}=${textOf(value)}`;
const recordsOf = (batches: readonly ParsedBatch[]): ParsedRecord[] =>
  batches.flatMap(({ records }) => records);
const offsetsOf = (records: readonly ParsedRecord[]): number[] => records.map(({ offset }) => Number(offset));

const abortedIn = (batches: readonly ParsedBatch[]): ParsedBatch[] =>
  transactionsIn(batches)
    .filter(isAborted)
    .flatMap((each) => each.batches);

/** The records with a key that are neither markers nor aborted. */
function rowsIn(batches: readonly ParsedBatch[]): ParsedRecord[] {
  const aborted = abortedIn(batches);
  return recordsOf(batches.filter((batch) => !batch.control && !aborted.includes(batch))).filter(
    ({ key }) => key !== null,
  );
}

const lastOfKeys = (rows: readonly ParsedRecord[]): ParsedRecord[] => [
  ...new Map(rows.map((row) => [textOf(row.key), row])).values(),
];

function uncleanableOffsetOf(log: CleanedLog, lagMs: number): number {
  const open = transactionsIn(log.batches).find(({ marker }) => marker === undefined);
  const young = log.segments.find(
    (segment, at) =>
      lagMs > 0 &&
      (log.segments[at + 1]?.baseOffset ?? log.endOffset) > log.firstDirtyOffset &&
      largestTimestampOf(segment) > log.nowMs - lagMs,
  );
  const limits = [open?.batches[0]?.baseOffset, young?.baseOffset, log.segments.at(-1)!.baseOffset];
  return Math.max(log.firstDirtyOffset, Math.min(...limits.filter((each) => each !== undefined).map(Number)));
}

function expectKept({ log, stage: { check }, before, after, uncleanableOffset, reachedOffset }: Round): void {
  const lines = new Set(recordsOf(after).map(lineOf));
  const isKept = (record: ParsedRecord): boolean => lines.has(lineOf(record));
  const missing = (records: readonly ParsedRecord[]): number[] =>
    offsetsOf(records.filter((record) => !isKept(record)));
  check(
    'CMP-002',
    'the records',
    recordsOf(after).map(lineOf),
    recordsOf(before).filter(isKept).map(lineOf),
    'records',
  );
  const rows = rowsIn(before);
  const untouched = [
    ...rows.filter(({ offset }) => offset >= uncleanableOffset),
    ...recordsOf(before).filter(({ offset }) => offset >= reachedOffset),
  ];
  check(
    'CMP-003',
    `the offsets that are missing from ${uncleanableOffset} on`,
    missing(untouched),
    [],
    'lost-records',
  );
  const last = lastOfKeys(rows.filter(({ offset }) => offset < uncleanableOffset));
  check(
    'CMP-001',
    'the offsets of last values that are missing',
    missing(last.filter(({ value }) => value !== null)),
    [],
    'lost-records',
  );
  const recent = last.filter(
    ({ offset }) => log.nowMs < log.reachedAtMs[Number(offset)]! + deleteRetentionMs,
  );
  check('CMP-004', 'the offsets of recent tombstones that are missing', missing(recent), [], 'lost-records');
  const table = (batches: readonly ParsedBatch[]): string[] =>
    lastOfKeys(rowsIn(batches).filter(({ offset }) => offset < uncleanableOffset))
      .filter(({ value }) => value !== null)
      .map(lineOf)
      .sort();
  check('CMP-006', 'the committed values by key', table(after), table(before), 'records');
  const needed = transactionsIn(before).filter(({ batches }) => recordsOf(batches).some(isKept));
  check(
    'CMP-006',
    'the offsets of needed markers that are missing',
    missing(needed.flatMap(({ marker }) => marker?.records ?? [])),
    [],
    'records',
  );
}

function expectRemoved({ log, stage: { advise }, before, after, cleanedOffset }: Round): void {
  const offsets = new Set(offsetsOf(recordsOf(after)));
  const left = (records: readonly ParsedRecord[]): number[] =>
    offsetsOf(records).filter((offset) => offset < cleanedOffset && offsets.has(offset));
  const rows = rowsIn(before).filter(({ offset }) => offset < cleanedOffset);
  const last = lastOfKeys(rows);
  advise(
    'CMP-019',
    'the offsets of overwritten records that remain',
    left(rows.filter((row) => !last.includes(row))),
    [],
  );
  advise('CMP-006', 'the offsets of aborted records that remain', left(recordsOf(abortedIn(before))), []);
  advise(
    'CMP-021',
    'the offsets of records without a key that remain',
    left(recordsOf(before).filter(({ key }) => key === null)),
    [],
  );
  if (cleanedOffset === log.firstDirtyOffset) return;
  const expired = recordsOf(before.filter((batch) => (deleteHorizonMs(batch) ?? log.nowMs) < log.nowMs));
  advise(
    'CMP-005',
    'the offsets of expired tombstones that remain',
    left(expired.filter(({ value }) => value === null)),
    [],
  );
}

function expectHeaders({ log, stage: { check, advise }, before, after, cleanedOffset }: Round): void {
  const keptOf = (batch: ParsedBatch): object => {
    const {
      baseOffset,
      lastOffsetDelta,
      producerId,
      producerEpoch,
      baseSequence,
      partitionLeaderEpoch,
      transactional,
      control,
      crcValid,
    } = batch;
    return {
      baseOffset,
      lastOffsetDelta,
      producerId,
      producerEpoch,
      baseSequence,
      partitionLeaderEpoch,
      transactional,
      control,
      crcValid,
    };
  };
  for (const batch of after) {
    const { baseOffset, records, maxTimestamp } = batch;
    const old = before.findLast((each) => each.baseOffset <= baseOffset) ?? before[0]!;
    const requirement = records.length === 0 ? 'CMP-008' : 'CMP-016';
    check(requirement, `the header of the batch at ${baseOffset}`, keptOf(batch), keptOf(old));
    const newest =
      records.length === 0
        ? old.maxTimestamp
        : BigInt(Math.max(...records.map(({ timestamp }) => Number(timestamp))));
    advise(requirement, `the max timestamp of the batch at ${baseOffset}`, maxTimestamp, newest);
    if (lastOffset(batch) >= cleanedOffset || !records.some(({ value }) => value === null)) continue;
    const horizon = deleteHorizonMs(old) ?? BigInt(log.nowMs + deleteRetentionMs);
    advise(
      'CMP-005',
      `the delete horizon of the batch at ${baseOffset}`,
      deleteHorizonMs(batch) ?? 'none',
      horizon,
    );
  }
  const lastBatches = (batches: readonly ParsedBatch[]): Map<bigint, bigint> =>
    new Map(
      batches
        .filter(({ transactional, control }) => transactional && !control)
        .map((each) => [each.producerId, each.baseOffset]),
    );
  advise(
    'CMP-007',
    'the base offset of the last batch of each producer',
    lastBatches(after),
    lastBatches(before),
  );
}

function noteSituations({ stage, before, after, cleanedOffset, uncleanableOffset }: Round): void {
  const cleaned = before.filter((batch) => lastOffset(batch) < cleanedOffset);
  const rows = rowsIn(cleaned);
  const hasTombstone = lastOfKeys(rows).some(({ value }) => value === null);
  const hasRemoved = recordsOf(after).length < recordsOf(before).length;
  stage.occurred({
    'CMP-001': rows.length > 0,
    'CMP-002': hasRemoved,
    'CMP-003': recordsOf(before).some(({ offset }) => offset >= uncleanableOffset),
    'CMP-004': hasTombstone,
    'CMP-005': hasTombstone,
    'CMP-006': cleaned.some(({ transactional }) => transactional),
    'CMP-007': cleaned.some(({ transactional, control }) => transactional && !control),
    'CMP-016': hasRemoved,
    'CMP-019': lastOfKeys(rows).length < rows.length,
    'CMP-021': recordsOf(cleaned).some(({ key }) => key === null),
  });
}

const clean = stepKind(
  12,
  { mostKeys: oneOf(allKeys, allKeys, 2, 4), lagMs: oneOf(0, 0, 1_000) },
  async (log: CleanedLog, { mostKeys, lagMs }) => {
    const { stage, segments, batches: before } = log;
    if (segments.length < 2) return;
    const uncleanableOffset = uncleanableOffsetOf(log, lagMs);
    const answer = await stage.call('log.compact', {
      segments: log.files,
      firstDirtyOffset: String(log.firstDirtyOffset),
      now: String(log.nowMs),
      deleteRetentionMs: String(deleteRetentionMs),
      minCompactionLagMs: String(lagMs),
      mostKeys,
    });
    const { batches: after, error } = readBatches(Buffer.from(answer.batches, 'base64'));
    stage.check(
      'CMP-016',
      'the invalid data',
      error ?? after.find((each) => each.error)?.error ?? 'none',
      'none',
    );
    const cleanedOffset = Number(answer.firstDirtyOffset);
    stage.check(
      'CMP-003',
      'the first dirty offset',
      cleanedOffset,
      Math.min(cleanedOffset, uncleanableOffset),
    );
    // A cleaner may work on whole segments.
    const least = Math.max(
      log.firstDirtyOffset,
      mostKeys === allKeys
        ? segments.findLast(({ baseOffset }) => baseOffset <= uncleanableOffset)!.baseOffset
        : 0,
    );
    stage.check('CMP-019', 'the first dirty offset', cleanedOffset, Math.max(cleanedOffset, least));
    const reachedOffset = segments.find(({ baseOffset }) => baseOffset >= uncleanableOffset)!.baseOffset;
    while (log.reachedAtMs.length < reachedOffset) log.reachedAtMs.push(log.nowMs);
    const round = { log, stage, before, after, uncleanableOffset, reachedOffset, cleanedOffset };
    expectKept(round);
    expectHeaders(round);
    expectRemoved(round);
    noteSituations(round);
    log.firstDirtyOffset = cleanedOffset;
    log.segments = segments
      .map(({ baseOffset }, at) => ({
        baseOffset,
        batches: after.filter(
          (batch) =>
            batch.baseOffset >= baseOffset &&
            batch.baseOffset < (segments[at + 1]?.baseOffset ?? log.endOffset),
        ),
      }))
      .filter(({ batches }, at) => batches.length > 0 || at === 0 || at === segments.length - 1);
  },
);

const conditional = [
  'CMP-001',
  'CMP-002',
  'CMP-003',
  'CMP-004',
  'CMP-005',
  'CMP-006',
  'CMP-007',
  'CMP-016',
  'CMP-019',
  'CMP-021',
] as const;

export const cleaner: LibraryModel<CleanedLog> = {
  name: 'cleaner',
  why: 'After any number of rounds a consumer finds the last committed record of every key, and no aborted or deleted one.',
  checks: [...conditional, 'CMP-008'],
  conditional,
  operations: ['log.compact'],
  steps: { write: writing(30), end: ending(18), roll: rolling(14), wait: waiting(10), clean },
  begin: async (stage) => new CleanedLog(stage),
  end: noFinalChecks,
};
