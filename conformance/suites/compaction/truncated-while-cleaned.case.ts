import { defineCase } from '../../case.ts';
import { type Awaited, preparation, promised } from '../../driver/waits.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Content } from '../../testkit/records/batches.ts';
import { dataRecords, keyedRows, type Row } from '../../testkit/records/compacted-topic.ts';
import { endOffsetAfter } from '../../testkit/records/log-scripts.ts';
import { parseBatches } from '../../wire/batch.ts';

/** Several times the pause of an idle cleaner. */
const idleMs = 1_000;
const segmentMs = 1_000;

export default defineCase({
  id: 'compaction/truncated-while-cleaned',
  why: 'The offset map of a running cleaning may name records that a truncation has removed.',
  checks: ['CMP-035'],
  since: '3.9',
  controllers: 1,
  needs: ['listen'],
  // Reading the records that will be truncated takes about 10 s.
  config: {
    ...fakeBrokerConfig,
    'log.cleaner.io.max.bytes.per.second': '5000',
    'log.cleaner.backoff.ms': '100',
    'log.cleaner.threads': '1',
  },
  mayLoseData: 'the leader of the case removes committed records, as after an unclean election',

  async run(context) {
    // The broker follows a fake leader. While its throttled cleaner works on a log in
    // which `key` has two values, the leader makes it truncate the later one. The earlier value must stay.
    const { client, cluster, expect, topicName, untestable } = context;
    const leader = await FakeLeader.of(context, topicName(), {
      'cleanup.policy': 'compact',
      'min.cleanable.dirty.ratio': '0.00001',
      'segment.ms': String(segmentMs),
    });
    leader.batchesInAnswer = 1;
    const began = await wallClock(client);
    /** Replicates and then commits batches, each of which begins a segment. */
    const commit = async (...batches: readonly (readonly Row[])[]): Promise<void> => {
      for (const rows of batches) {
        const timestamp = began + BigInt(2 * segmentMs * leader.batches.length);
        const place = {
          baseOffset: endOffsetAfter(leader.batches),
          partitionLeaderEpoch: leader.leaderEpoch,
        };
        const records = rows.map(([key, value]) => ({ key, value, timestamp }));
        leader.batches = [...leader.batches, ...parseBatches(batch(records, place))];
      }
      await leader.untilCopied();
      leader.highWatermark = endOffsetAfter(leader.batches);
      for (let fetches = 0; fetches < 2; fetches++) await leader.untilCopied();
    };
    const connection = await client.connect(cluster.nodes[0]);
    const recordsFrom = async (offset: bigint): Promise<Content[]> =>
      dataRecords((await client.fetch(leader.topic, 0, offset, { connection, maxWaitMs: 0 })).batches);
    const valuesOfKey = async (): Promise<unknown[]> =>
      (await recordsFrom(0n)).filter(({ key }) => key === 'key').map(({ value }) => value);

    /** Waits until the first record from this offset on is the last value of its key. */
    const untilCleaned = async (offset: bigint, awaited: Awaited): Promise<unknown> =>
      await client.waitFor(
        awaited,
        async () => await recordsFrom(offset),
        ([first]) => first?.value === 'last',
      );
    const requireKept = async (): Promise<void> => {
      if ((await valuesOfKey())[0] !== 'kept') untestable('the cleaning ended before the truncation');
    };

    // Apache Kafka throttles a cleaning only if it reads much at once, a moment after another one.
    await commit(
      [
        ['first', 'replaced'],
        ['first', 'last'],
        ['key', 'kept'],
      ],
      [['key', 'truncated'], ...keyedRows(1_000, 4, 'truncated')],
    );
    await untilCleaned(0n, preparation('a first cleaning'));
    await client.sleep(idleMs);
    await commit([['end', '']]);
    await client.sleep(idleMs);
    await requireKept();

    await leader.nextEpoch();
    leader.batches = leader.batches.slice(0, 1);
    const truncatedTo = endOffsetAfter(leader.batches);
    leader.highWatermark = truncatedTo;
    await leader.untilCopied('REP-001');
    await requireKept();

    // The only cleaner thread removes the first of these records after it has ended its earlier cleaning.
    await commit([['next', 'replaced']], [['next', 'last']], [['end', '']]);
    await untilCleaned(truncatedTo, promised('CMP-035', 'a cleaning after the truncation'));
    expect('CMP-035', await valuesOfKey(), 'values of a key whose later record was truncated', 'log').equals([
      'kept',
    ]);
  },
});
