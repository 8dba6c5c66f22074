/**
 * Compares what a broker says about partition 0 with what follows from the batches that its log must have.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { lastOffset } from '../../wire/batch.ts';
import { independently } from '../cluster/independent-steps.ts';
import { readCommitted } from '../producers/markers.ts';
import { logStartOf } from './fetches.ts';
import { endOfEpoch } from './list-offsets.ts';
import { endOffsetAfter, type Log, replayLog } from './log-scripts.ts';

export interface Replica {
  readonly topic: string;
  readonly log: Log;
  /** Says in messages what has happened to the replica. */
  readonly what: string;
  /** The connection to the broker of the replica. */
  readonly connection: Connection;
  readonly logStartOffset?: bigint;
}

/**
 * Checks the batches, offsets, producers and transactions of a replica, which leaders and followers have
 * alike. All records must be committed.
 */
export async function expectReplicaState(
  context: CaseContext,
  id: RequirementId,
  replica: Replica,
): Promise<void> {
  const { client, expect } = context;
  const { topic, log, what, connection, logStartOffset = 0n } = replica;
  const { producers, aborted } = replayLog(log);
  const open = [...producers.values()]
    .map((one) => one.firstOffsetOfTransaction)
    .filter((first) => first >= 0n);
  const firstUndecided = open.reduce((first, one) => (one < first ? one : first), endOffsetAfter(log));
  const stable = firstUndecided < logStartOffset ? logStartOffset : firstUndecided;
  await independently(context, async () => {
    const ends = await client.fetch(topic, 0, endOffsetAfter(log), { connection, maxWaitMs: 0 });
    const start =
      ends.logStartOffset === -1n
        ? await logStartOf(client, topic, endOffsetAfter(log), { connection })
        : ends.logStartOffset;
    expect(
      id,
      { logStartOffset: start, lastStableOffset: ends.lastStableOffset, highWatermark: ends.highWatermark },
      `log start offset, last stable offset and high watermark ${what}`,
    ).equals({ logStartOffset, lastStableOffset: stable, highWatermark: endOffsetAfter(log) });
  });

  await context.eachExample(
    log.filter((each) => lastOffset(each) >= logStartOffset),
    async (one) => {
      const from = lastOffset(one);
      const options = { connection, partitionMaxBytes: 1 };
      if (from >= stable) {
        const { batches } = await client.fetch(topic, 0, from, { ...options, maxWaitMs: 0 });
        expect(id, batches[0]?.bytes, `batch at ${from} ${what}`, 'records').equals(one.bytes);
        return;
      }
      const read = await readCommitted(context, topic, from, options);
      expect(id, read.batches[0]?.bytes, `committed batch at ${from} ${what}`, 'records').equals(one.bytes);
      // The response may list any aborted transaction that ends at or after the offset, and must list that of
      // this batch.
      const possible = aborted.filter((txn) => txn.lastOffset >= from);
      const due = possible.filter(
        (txn) => txn.producerId === one.producerId && txn.firstOffset <= from && !one.control,
      );
      const [possibleNames, dueNames] = [possible, due].map((list) =>
        list.map((txn) => `${txn.producerId}@${txn.firstOffset}`),
      );
      const missing = dueNames!.filter((name) => !read.aborted.includes(name));
      const wrong = read.aborted.filter((name) => !possibleNames!.includes(name));
      expect(id, { missing, wrong }, `aborted transactions at ${from} ${what}`, 'records').equals({
        missing: [],
        wrong: [],
      });
    },
  );
  if (context.canCheck({ DescribeProducers: 0 }))
    await independently(context, () => expectProducers(context, id, replica));
}

/** Checks that DescribeProducers lists exactly the producers that the log implies. */
export async function expectProducers(
  { expect }: CaseContext,
  id: RequirementId,
  { topic, log, what, connection }: Replica,
): Promise<void> {
  const answer = await connection.call('DescribeProducers', 0, {
    topics: [{ name: topic, partitionIndexes: [0] }],
  });
  const [partition] = answer.topics[0]?.partitions ?? [];
  const found = (partition?.activeProducers ?? []).map((one) =>
    [
      one.producerId,
      one.producerEpoch,
      one.lastSequence,
      one.lastTimestamp,
      one.coordinatorEpoch,
      one.currentTxnStartOffset,
    ].join(' '),
  );
  const wanted = [...replayLog(log).producers].map(([producerId, one]) =>
    [
      producerId,
      one.epoch,
      one.lastSequence,
      one.timestamp,
      one.coordinatorEpoch,
      one.firstOffsetOfTransaction,
    ].join(' '),
  );
  expect(
    id,
    found.sort(),
    `id, epoch, sequence, time, coordinator and transaction of producers ${what}`,
  ).equals(wanted.sort());
}

/**
 * Checks a leader like `expectReplicaState`, and also that it finds records by their times, and the ends of
 * its epochs.
 */
export async function expectLeaderState(
  context: CaseContext,
  id: RequirementId,
  replica: Replica,
): Promise<void> {
  const { client, expect } = context;
  const { topic, log, what, logStartOffset = 0n } = replica;
  await expectReplicaState(context, id, replica);
  const records = log.flatMap((one) =>
    one.records.map(({ offset, timestamp }) => ({
      offset,
      timestamp,
      leaderEpoch: one.partitionLeaderEpoch,
    })),
  );
  const listsEpochs = context.canCheck({ ListOffsets: 4 });
  const kept = records.filter(({ offset }) => offset >= logStartOffset);
  await context.eachExample(
    new Set(log.filter((one) => one.baseOffset >= logStartOffset).map((one) => one.maxTimestamp)),
    async (target) => {
      const { offset, timestamp, leaderEpoch } = await client.listOffset(topic, 0, target);
      const wanted = kept.find((record) => record.timestamp >= target);
      expect(
        id,
        { offset, timestamp, leaderEpoch: listsEpochs ? leaderEpoch : wanted?.leaderEpoch },
        `record for the time ${target} ${what}`,
        'offset',
      ).equals(wanted);
    },
  );
  if (!context.canCheck({ OffsetForLeaderEpoch: 2 })) return;
  await context.eachExample(new Set(kept.map((record) => record.leaderEpoch)), async (leaderEpoch) => {
    const { endOffset } = await endOfEpoch(client, client.version('OffsetForLeaderEpoch', 4), {
      topic,
      leaderEpoch,
    });
    const wanted = kept.find((record) => record.leaderEpoch > leaderEpoch)?.offset ?? endOffsetAfter(log);
    expect(id, endOffset, `end of leader epoch ${leaderEpoch} ${what}`).equals(wanted);
  });
}
