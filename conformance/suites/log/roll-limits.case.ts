import { type CaseContext, defineCase } from '../../case.ts';
import { baseOffsetsOf } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps } from '../../testkit/records/list-offsets.ts';

const segmentMs = 1_500;

/** Only a segment whose first batch has no timestamp is rolled by the clock. */
async function expectRollByClock(context: CaseContext): Promise<void> {
  const { client, expect, topicName } = context;
  const [none, zero] = [topicName('none'), topicName('zero')];
  const began = await client.now();
  for (const topic of [zero, none])
    await client.createTopic(topic, { configs: { 'segment.ms': String(segmentMs), 'retention.ms': '-1' } });
  await client.store(zero, 0, batchWithTimestamps([0n]));
  for (let at = 0; at < 2; at++) await client.store(none, 0, batchWithTimestamps([-1n]));
  const isInTime = (await client.now()).monotonicMs - began.monotonicMs < segmentMs;
  if (isInTime)
    expect('LOG-020', await baseOffsetsOf(context, none), 'base offsets before segment.ms').equals([0n]);

  await client.sleep(segmentMs + 100);
  await client.store(zero, 0, batchWithTimestamps([0n]));
  await client.store(none, 0, batchWithTimestamps([-1n]));
  expect('LOG-020', (await baseOffsetsOf(context, none)).at(-1), 'base offset after segment.ms').equals(2n);
  expect(
    'LOG-018',
    await baseOffsetsOf(context, zero),
    'base offsets of records with the timestamp 0',
  ).equals([0n]);
}

/** max.compaction.lag.ms rolls only the segments of compacted topics. */
async function expectNoRollByLag(context: CaseContext): Promise<void> {
  const { client, expect, topicName } = context;
  const [topic, now] = [topicName('lag'), await wallClock(client)];
  await client.createTopic(topic, { configs: { 'segment.ms': '60000', 'max.compaction.lag.ms': '1' } });
  for (const ageMs of [100_000n, 50_000n]) await client.store(topic, 0, batchWithTimestamps([now - ageMs]));
  expect(
    'LOG-018',
    await baseOffsetsOf(context, topic),
    'base offsets with a compaction lag, without compaction',
  ).equals([0n]);
}

export default defineCase({
  id: 'log/roll-limits',
  why: 'Retention deletes whole segments, so they have to roll on time, even if their records have no timestamps.',
  checks: ['LOG-018', 'LOG-020'],
  since: '3.9',
  needs: ['dataDir'],

  async run(context) {
    await expectRollByClock(context);
    await expectNoRollByLag(context);
  },
});
