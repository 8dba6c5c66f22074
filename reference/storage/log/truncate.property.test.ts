/**
 * Property: a truncated log is the log that never had the records that went: the same records, indexes,
 * epochs,
 *           producers, open and aborted transactions (REP-001), also after a restart, and appends go on.
 * Method    random batches, transactions and leaders in one log. It is truncated at a random offset; a second
 *           log gets only the batches before that offset, as a follower.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { leaderEpoch, offset } from '../../core/base/ids.ts';
import { lastOffset } from '../../core/records/batch-header.ts';
import {
  at,
  batchesFrom,
  batchOf,
  logConfig,
  mustBe,
  newDisk,
  openLog,
  put,
  record,
  startManager,
  T0,
  valuesOf,
} from '../../testing/disk-log.ts';
import type { PartitionLog } from './partition-log.ts';

const config = logConfig({ 'internal.segment.bytes': '700', 'index.interval.bytes': '150' });
const PRODUCERS = [3, 9];

type Step =
  | { readonly do: 'append'; readonly producer: number; readonly count: number; readonly delta: number }
  | { readonly do: 'end'; readonly producer: number; readonly committed: boolean }
  | { readonly do: 'lead' | 'restart' };

const producer = fc.constantFrom(...PRODUCERS);
const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({
        do: fc.constant('append' as const),
        producer,
        count: fc.integer({ min: 1, max: 3 }),
        delta: fc.integer({ min: -50, max: 50 }),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({ do: fc.constant('end' as const), producer, committed: fc.boolean() }),
    },
    { weight: 1, arbitrary: fc.record({ do: fc.constantFrom('lead' as const, 'restart' as const) }) },
  ),
  { minLength: 1, maxLength: 30 },
);

/** Everything that a client or another broker can ask the log. */
function seen(log: PartitionLog) {
  log.updateHighWatermark(log.logEndOffset);
  const limits = { maxBytes: 1 << 20, minOneBatch: true, upperBoundOffset: log.logEndOffset };
  // In one list: truncation may leave an empty segment that the other log does not have.
  const aborted = log.segments.flatMap(({ baseOffset }) =>
    baseOffset >= log.logEndOffset
      ? []
      : log.abortedIn(baseOffset, readAt(log, baseOffset, limits), log.logEndOffset),
  );
  const times = [-50, -10, 0, 10, 50].map((delta) => log.offsetForTimestamp(T0 + delta));
  const epochs = [0, 1, 2, 3, 4].map((epoch) => log.endOffsetForEpoch(leaderEpoch(epoch)));
  const producers = PRODUCERS.map((id) => {
    const entry = log.producers.entry(id);
    const last = entry?.batches.at(-1);
    // A snapshot does not keep the time of a batch.
    const { firstSequence, lastSequence, lastOffset: end } = last ?? {};
    return {
      firstSequence,
      lastSequence,
      end,
      open: entry?.currentTxnFirstOffset,
      epoch: entry?.producerEpoch,
    };
  });
  const { logStartOffset, logEndOffset, lastStableOffset, latestEpoch } = log;
  const all = { logStartOffset, logEndOffset, lastStableOffset, latestEpoch, values: valuesOf(log) };
  return { ...all, aborted, times, youngest: log.maxTimestampRecord(), epochs, producers };
}

function readAt(log: PartitionLog, from: number, limits: Parameters<PartitionLog['read']>[1]) {
  const read = mustBe(log.read(offset(from), limits));
  read.region?.release();
  return read;
}

test('a truncated log is the log that never had the rest', async () => {
  const property = fc.property(steps, fc.nat(), fc.boolean(), (list, where, restarts) => {
    const disk = newDisk();
    let manager = startManager(disk, { config });
    let log = openLog(manager, config);
    let epoch = 0;
    const restart = (clean: boolean): void => {
      if (clean) manager.close({ brokerEpoch: 1 }, at());
      disk.kill();
      manager = startManager(disk, { config });
      log = openLog(manager, config);
    };
    log.assignEpochStartOffset(leaderEpoch(0));
    for (const step of list) {
      if (step.do === 'lead') log.assignEpochStartOffset(leaderEpoch(++epoch));
      else if (step.do === 'restart') restart(true);
      else if (step.do === 'end') {
        const marker = { producerId: step.producer, producerEpoch: 0, committed: step.committed };
        const asked = { ...marker, coordinatorEpoch: 0, transactionVersion: 1 };
        mustBe(log.appendMarker(asked, { leaderEpoch: leaderEpoch(epoch), now: at() }));
      } else {
        const { count, delta, producer: id } = step;
        const records = Array.from({ length: count }, (_, index) => record(`${index}`, T0 + delta + index));
        const last = log.producers.entry(id)?.batches.at(-1)?.lastSequence ?? -1;
        const draft = { producerId: id, producerEpoch: 0, baseSequence: last + 1, transactional: true };
        put(log, batchOf(records, draft), epoch);
      }
    }
    const target = where % (log.logEndOffset + 1);
    const kept = batchesFrom(log).filter((batch) => lastOffset(batch, 0) < target);
    expect(log.truncateTo(offset(target), at())).toBeUndefined();
    manager.truncated([log], at());
    if (restarts) restart(where % 2 === 0);

    const other = openLog(startManager(newDisk(), { config }), config);
    for (const batch of kept) expect(other.appendAsFollower(batch, at())).toBeUndefined();
    expect(seen(log)).toEqual(seen(other));
    const next = batchOf([record('next')]);
    expect(put(log, next.slice(), epoch + 1)).toEqual(put(other, next.slice(), epoch + 1));
    expect(seen(log)).toEqual(seen(other));
  });
  await fc.assert(property, { numRuns: 150 });
});
