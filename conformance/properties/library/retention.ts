/**
 * A model for a library under test. In its random steps, a log grows, and retention checks it with limits
 * that lie at, or one beside, the size or age of its segments.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { LibraryArgs } from '../../driver/library/operations.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { stepKind } from '../scenarios/model.ts';
import { bytesOf, DrawnLog, logSteps, type Segment, writing } from './drawn-log.ts';
import { type LibraryModel, noFinalChecks } from './library-model.ts';
import { nth } from './lists.ts';

type Args = LibraryArgs<'retention.apply'>;

/** The total size of the segments from index `first` on. */
const bytesFrom = (segments: Args['segments'], first: number): number =>
  segments.slice(first).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

const largestTimestampOf = ({ batches }: Segment): number =>
  Math.max(...batches.map(({ maxTimestamp }) => Number(maxTimestamp)));

/** The time since the largest timestamp of a segment. */
const ageOf = ({ largestTimestamp }: Args['segments'][number], now: number | string): number =>
  Number(now) - Number(largestTimestamp);

/**
 * The three reasons to delete a segment: the log start offset, the size and the age. Each says whether it
 * deletes a segment once all earlier ones are gone.
 */
function rulesOf(args: Args): (readonly [RequirementId, (at: number) => boolean])[] {
  const { segments } = args;
  const [retentionMs, retentionBytes] = [Number(args.retentionMs), Number(args.retentionBytes)];
  const deletes = args.cleanupPolicy.includes('delete');
  return [
    ['RET-010', (at) => Number(segments[at + 1]?.baseOffset) <= Number(args.logStartOffset)],
    ['RET-002', (at) => deletes && retentionBytes >= 0 && bytesFrom(segments, at + 1) >= retentionBytes],
    ['RET-001', (at) => deletes && retentionMs >= 0 && ageOf(segments[at]!, args.now) > retentionMs],
  ];
}

/**
 * Checks the number of segments that retention has deleted. The rules may be applied in any order: each
 * demands its own segments, and together they limit the number.
 */
function expectDeleted({ context: { check, occurred } }: DrawnLog, args: Args, deleted: number): void {
  const { segments } = args;
  const countWhile = (goes: (at: number) => boolean): number =>
    [...segments.keys(), segments.length].find((at) => at === segments.length || !goes(at))!;
  const committed = countWhile(
    (at) => Number(segments[at + 1]?.baseOffset ?? args.logEndOffset) <= Number(args.highWatermark),
  );
  const what = 'the number of deleted segments';
  // Replacing an empty active segment changes nothing.
  const filled = countWhile((at) => segments[at]!.sizeBytes > 0);
  const gone = Math.min(deleted, filled);
  check.atMost('RET-003', what, gone, committed, 'lost-records');
  const rules = rulesOf(args);
  const most = countWhile((at) => rules.some(([, goes]) => goes(at)));
  const deletes = args.cleanupPolicy !== 'compact';
  const byLimit = args.retentionMs === '-1' ? 'RET-002' : 'RET-001';
  check.atMost(deletes ? byLimit : 'RET-011', what, gone, most, 'lost-records');
  for (const [requirement, goes] of rules)
    check.atLeast(requirement, what, gone, Math.min(countWhile(goes), committed, filled));
  if (filled === 0) return;
  occurred({
    'RET-001': deletes && args.retentionMs !== '-1',
    'RET-002': deletes && args.retentionBytes !== '-1',
    'RET-003': most > committed,
    'RET-010': args.logStartOffset !== segments[0]!.baseOffset,
    'RET-011': !deletes && rulesOf({ ...args, cleanupPolicy: 'delete' }).some(([, goes]) => goes(0)),
  });
}

/** The number of the segment at whose age or size a limit lies; −1 for no limit. */
const limitAt = oneOf(-1, -1, 0, 0, 1, 2, 3);

/**
 * The step that runs retention. `retention.ms` is the age of segment `ageOf`, and `retention.bytes` the size
 * from segment `sizeFrom` on, each plus `beside`.
 */
const apply = stepKind(
  20,
  {
    policy: oneOf('delete', 'delete', 'compact,delete', 'compact'),
    ageOf: limitAt,
    sizeFrom: limitAt,
    beside: oneOf(0, -1, 1),
    uncommitted: oneOf(0, 0, 1, 5),
    deletedRecords: between(0, 3),
  },
  async (log: DrawnLog, step) => {
    const segments = log.segments.map((segment) => ({
      baseOffset: String(segment.baseOffset),
      sizeBytes: bytesOf(segment).length,
      largestTimestamp: String(segment.batches.length > 0 ? largestTimestampOf(segment) : log.nowMs),
    }));
    const limit = (at: number, value: () => number): string =>
      String(at < 0 ? -1 : Math.max(0, value() + step.beside));
    const first = log.segments[0]!.baseOffset;
    const highWatermark = Math.max(first, log.endOffset - step.uncommitted);
    const startOffset = Math.min(first + step.deletedRecords, highWatermark);
    const args = {
      cleanupPolicy: step.policy,
      retentionMs: limit(step.ageOf, () => ageOf(nth(segments, step.ageOf)!, log.nowMs)),
      retentionBytes: limit(step.sizeFrom, () => bytesFrom(segments, step.sizeFrom)),
      now: String(log.nowMs),
      segments,
      logStartOffset: String(startOffset),
      highWatermark: String(highWatermark),
      logEndOffset: String(log.endOffset),
    };
    const answer = await log.context.ask('retention.apply', args);
    if (answer === undefined) return;
    const { deletedSegments, logStartOffset } = answer;
    expectDeleted(log, args, deletedSegments);
    log.segments.splice(0, deletedSegments);
    if (log.segments.length === 0) log.segments.push({ baseOffset: log.endOffset, batches: [] });
    const expected = Math.max(startOffset, log.segments[0]!.baseOffset);
    log.context.check('RET-001', 'the log start offset', logStartOffset, String(expected), 'offset');
  },
);

export const retention: LibraryModel<DrawnLog> = {
  name: 'retention',
  why: 'Retention deletes the segments beyond its limits, and not one more.',
  checks: ['RET-001', 'RET-002', 'RET-003', 'RET-010', 'RET-011'],
  conditional: ['RET-001', 'RET-002', 'RET-003', 'RET-010', 'RET-011'],
  operations: ['retention.apply'],
  steps: {
    ...logSteps({ 'new-log': 2, roll: 50, wait: 20, renumber: 6 }),
    write: writing(70, oneOf(0)),
    apply,
  },
  begin: async (context) => new DrawnLog(context),
  end: noFinalChecks,
};
