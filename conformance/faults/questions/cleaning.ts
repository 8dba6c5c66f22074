/**
 * A fault may leave a log that the cleaner or retention never visits again, and no response would show that.
 * So after the fault is repaired, this check writes enough to close the active segments, and waits until the
 * older records that are due have been removed.
 */
import type { Moments, Situation } from '../situation.ts';
import { compactedSegmentMs } from '../state-table.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { snapshotOf } from '../workload/snapshot.ts';

/** The offsets below `end` that are due for removal, if the leader serves the partition. */
async function dueIn(log: KnownLog, end: bigint): Promise<bigint[] | undefined> {
  const snapshot = await snapshotOf(log);
  if (typeof snapshot === 'string') return undefined;
  const old = snapshot.records.filter(
    ({ offset, value }) => offset < end && log.outcomeOf(value) === 'committed',
  );
  const lastOfKey = new Map(old.map(({ key, offset }) => [key, offset]));
  return old
    .filter(({ key, offset }) => log.state.cleanup === 'retention' || lastOfKey.get(key) !== offset)
    .map(({ offset }) => offset);
}

/** Checks at the end that compaction and retention still remove the records that are due. */
export function cleaning({ workload, context }: Situation): Moments {
  const { compactionMs, retentionMs } = context.cluster.waits;
  // Whether the cleanup of this log runs often enough to wait for: by the subject's stated wait, or by a
  // setting of the test.
  const isFrequent = ({ state }: KnownLog): boolean =>
    ((state.cleanup === 'compaction' ? compactionMs : retentionMs) ?? Number.POSITIVE_INFINITY) <= 15_000 ||
    (state.cleanup === 'compaction' ? 'log.cleaner.backoff.ms' : 'log.retention.check.interval.ms') in
      context.config;

  return {
    async atEnd() {
      const logs = workload.intact.filter(
        (log) => log.wasCleaned && isFrequent(log) && workload.stableFrom(log) === undefined,
      );
      if (workload.violated.has('CMP-019') || workload.violated.has('RET-002')) return;

      // The first failure ends the checks, and a known bug must not hide a failure of another partition.
      logs.sort((a, b) => Number(a.hasCancelledMove) - Number(b.hasCancelledMove));
      const ends = logs.map(({ end }) => end);
      // A broker may measure the age of a segment with its own clock.
      if (logs.length > 0) await context.client.sleep(compactedSegmentMs);
      // 28 batches are more than retention keeps, and so more than the active segment holds.
      await workload.fill(logs, 28);

      for (const [at, log] of logs.entries()) {
        if (log.isStalled) continue;
        const due = await context.eventually(
          async () => await dueIn(log, ends[at]!),
          (offsets) => offsets?.length === 0,
        );
        if (due === undefined) return; // The last audit reports that.
        const what = `the offsets of ${log.name} that ${log.state.cleanup} has not removed`;
        log.advise(log.state.cleanup === 'compaction' ? 'CMP-019' : 'RET-002', what, due, [], {
          consequence: 'kept',
          ...(log.hasCancelledMove && { key: 'after-cancelled-move' }),
        });
        if (due.length > 0) return;
      }
    },
  };
}
