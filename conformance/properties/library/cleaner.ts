/**
 * A model for a library under test. In its random steps, a log with keys, tombstones and transactions is
 * cleaned again and again. Each cleaning begins with the batches that the last one has left.
 */
import { oneOf } from '../scenarios/fields.ts';
import { stepKind } from '../scenarios/model.ts';
import { cleaningOf, cleaningRequirements, conditionsIn, expectCleaning } from './cleaning-rules.ts';
import { anyProducer, DrawnLog, fileOf, logSteps, optionalParts, writing } from './drawn-log.ts';
import { type LibraryModel, noFinalChecks } from './library-model.ts';

const deleteRetentionMs = 1_000;
/** A number of keys that is higher than the steps draw. */
const allKeys = 100;

class CleanedLog extends DrawnLog {
  firstDirtyOffset = 0;
  /** The time of each cleaning, and the end of the records that it may have reached. */
  cleanings: { readonly nowMs: number; readonly reachedOffset: bigint }[] = [];

  /** Begins a new log at this offset, and forgets the earlier cleanings. */
  override restart(start: number): void {
    super.restart(start);
    this.firstDirtyOffset = start;
    this.cleanings = [];
  }
}

/**
 * The step that lets the library clean the log, checks the result, and continues with it. `mostKeys` is the
 * capacity of the offset map.
 */
const clean = stepKind(
  36,
  { mostKeys: oneOf(allKeys, allKeys, 2, 4), lagMs: oneOf(0, 0, 1_000) },
  async (log: CleanedLog, { mostKeys, lagMs }) => {
    const { context, segments, cleanings, nowMs } = log;
    if (segments.length < 2)
      return context.skipStep('the log has no closed segment, which the step roll makes');
    const args = {
      segments: segments.map(fileOf),
      firstDirtyOffset: String(log.firstDirtyOffset),
      now: String(nowMs),
      deleteRetentionMs: String(deleteRetentionMs),
      minCompactionLagMs: String(lagMs),
      mostKeys,
    };
    const cleaning = cleaningOf(args, await context.call('log.compact', args));
    const { after, reachedOffset, cleanedOffset } = cleaning;
    cleanings.push({ nowMs, reachedOffset });
    // A tombstone may be gone once `delete.retention.ms` has passed since a cleaning that could reach it.
    expectCleaning(context, cleaning, ({ offset }) =>
      cleanings.some((each) => offset < each.reachedOffset && each.nowMs + deleteRetentionMs <= nowMs),
    );
    context.occurred(conditionsIn(cleaning));
    log.firstDirtyOffset = Number(cleanedOffset);
    for (const segment of segments) segment.batches.length = 0;
    for (const batch of after)
      segments.findLast((each) => each.baseOffset <= batch.baseOffset)!.batches.push(batch);
    log.segments = segments.filter(
      ({ batches }, at) => batches.length > 0 || at === 0 || at === segments.length - 1,
    );
  },
);

export const cleaner: LibraryModel<CleanedLog> = {
  name: 'cleaner',
  why: 'After any number of rounds a consumer finds the last committed record of every key, and no aborted or deleted one.',
  checks: cleaningRequirements,
  // No batch is compressed, so CMP-017 can only fail.
  conditional: cleaningRequirements.filter((id) => id !== 'CMP-017'),
  operations: ['log.compact'],
  steps: {
    ...logSteps({ 'new-log': 1, 'new-clock': 1, end: 54, roll: 42, wait: 30 }),
    write: writing(90, anyProducer),
    clean,
  },
  optional: {
    ...optionalParts,
    'full offset maps': (step) => [step.do === 'clean' ? { ...step, mostKeys: allKeys } : step],
    'a compaction lag': (step) => [step.do === 'clean' ? { ...step, lagMs: 0 } : step],
  },
  begin: async (context) => new CleanedLog(context),
  end: noFinalChecks,
};
