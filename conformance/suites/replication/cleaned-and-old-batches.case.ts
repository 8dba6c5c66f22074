import { type CaseContext, defineCase } from '../../case.ts';
import { readUpTo } from '../../testkit/cluster/replicas.ts';
import { everyLegacyShape, joinPieces } from '../../testkit/files/legacy-segments.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, concat, records } from '../../testkit/records/batches.ts';
import { endOffsetAfter, markerBatch } from '../../testkit/records/log-scripts.ts';
import { parseBatches } from '../../wire/batch.ts';

/**
 * Builds batches as compaction leaves them: with gaps between and inside them, without records, and with more
 * offsets than one segment can hold.
 */
function cleaned(now: bigint, partitionLeaderEpoch: number): Uint8Array {
  const at = (baseOffset: bigint, lastOffsetDelta: number) => ({
    baseOffset,
    lastOffsetDelta,
    partitionLeaderEpoch,
  });
  const producer = { producerId: 5_000_000_000n, producerEpoch: 2, transactional: true };
  return concat(
    batch([{ key: 'k', value: 'v', timestamp: now, offsetDelta: 2 }], at(25n, 4)),
    batch([], { ...at(30n, 2), maxTimestamp: now }),
    batch([], { ...at(33n, 0), ...producer, control: true, maxTimestamp: now }),
    markerBatch(true, 5, now, { ...at(34n, 0), ...producer }),
    // A leader that has forgotten the producer accepts older epochs.
    markerBatch(false, 4, now, { ...at(35n, 0), ...producer }),
    markerBatch(false, 5, now, { ...at(36n, 0), ...producer, producerEpoch: 1 }),
    batch(records(2, now), { ...at(40n, 1), codec: 'gzip' }),
    batch(records(1, now), at(2n ** 32n, 0)),
  );
}

/** The follower gets an uncommitted batch in a new segment, and must truncate to the gap before it. */
async function truncateIntoGap({ expect }: CaseContext, leader: FakeLeader, now: bigint): Promise<void> {
  const { batches: committed, leaderEpoch: partitionLeaderEpoch } = leader;
  const baseOffset = 2n ** 33n;
  leader.batches = [
    ...committed,
    ...parseBatches(batch(records(1, now), { baseOffset, partitionLeaderEpoch })),
  ];
  await leader.untilCopied('REP-022');
  await leader.nextEpoch();
  leader.batches = committed;
  const position = await leader.eventually(({ fetchOffset }) => fetchOffset < baseOffset);
  expect('REP-001', position?.fetchOffset, 'fetch offset after a truncation into a gap').equals(
    endOffsetAfter(committed),
  );
}

export default defineCase({
  id: 'replication/cleaned-and-old-batches',
  why: 'A new replica of an old or compacted partition gets batches that no producer could send.',
  checks: ['REP-001', 'REP-022', 'REP-023'],
  since: '3.9',
  controllers: 1,
  needs: ['listen'],
  apis: { Fetch: 11 },
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader of a real follower, and serves 19 messages in formats 0 and 1. They have no
    // leader epochs, so in the next epoch the follower truncates to its high watermark, 9. It must then copy
    // them and a compacted log byte for byte.
    const { client, expect, topicName } = context;
    const leader = await FakeLeader.of(context, topicName());
    const now = await wallClock(client);
    const old = joinPieces(everyLegacyShape(now));
    leader.batches = parseBatches(old);
    leader.batchesInAnswer = 1;
    leader.highWatermark = 9n;
    const copied = await leader.eventually(({ fetchOffset }) => fetchOffset >= 19n);
    expect('REP-022', copied?.fetchOffset, 'fetch offset after the old messages').equals(19n).orStop();

    await leader.nextEpoch();
    const first = await leader.eventually((one) => one.currentLeaderEpoch === leader.leaderEpoch);
    expect('REP-023', first?.fetchOffset, 'first fetch offset in the next leader epoch').equals(9n);

    const whole = concat(old, cleaned(now, leader.leaderEpoch));
    leader.batches = parseBatches(whole);
    const end = endOffsetAfter(leader.batches);
    leader.highWatermark = end;
    const last = await leader.eventually(({ fetchOffset }) => fetchOffset >= end);
    expect('REP-022', last?.fetchOffset, 'fetch offset after all batches').equals(end).orStop();
    const read = await readUpTo(client, leader.topic, end);
    expect('REP-022', concat(...read.map(({ bytes }) => bytes)), 'batches of the follower', 'records').equals(
      whole,
    );

    await truncateIntoGap(context, leader, now);
  },
});
