import { type CaseContext, defineCase } from '../../case.ts';
import { regularSegmentBytes } from '../../driver/topics/topic-settings.ts';
import { firstAtOrAfter } from '../../testkit/records/list-offsets.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';
import { aBatch } from '../../testkit/records/waiting-fetch.ts';
import { answersOf, fillUnevenly } from './answers.ts';

const largeValueBytes = 100_000;

async function expectLookups(
  { client, expect, evidence, canCheck }: CaseContext,
  topic: string,
): Promise<void> {
  const batches = await client.fetchAll(topic, 0);
  const { byOffset, byTime } = await answersOf(client, topic);
  const records = batches.flatMap((one) => one.records);
  for (const [at, { offset }] of records.entries()) {
    expect('FET-016', byOffset[at], `first offset of a Fetch at ${offset}`).equals(offset);
    evidence('offsets');
  }
  const timestamps = records.map(({ timestamp }) => timestamp);
  const targets = [0n, ...new Set(timestamps)].flatMap((time) => [time, time + 1n]);
  for (const [at, target] of targets.entries()) {
    const expected = firstAtOrAfter(timestamps, target);
    expect('LOF-003.1', byTime[at], `offset and timestamp for time ${target}`, ['offset', 'time']).equals([
      expected.offset,
      expected.timestamp,
    ]);
    evidence('times');
  }
  if (!canCheck({ ListOffsets: 7 }, 'LOF-005')) return;
  const largest = timestamps.reduce((max, one) => (one > max ? one : max), -1n);
  const first = firstAtOrAfter(timestamps, largest);
  const answered = byTime[targets.length];
  expect('LOF-005.1', answered, 'offset and timestamp for the largest timestamp', ['offset', 'time']).equals([
    first.offset,
    first.timestamp,
  ]);
}

export default defineCase({
  id: 'index/every-offset-and-time',
  why: 'Every offset and every timestamp is found, over many segments and index entries.',
  checks: ['FET-016', 'LOF-003', 'LOF-005'],
  minEvidence: { offsets: 70, times: 50 },

  async run(context) {
    const { client, topicName } = context;
    const topic = topicName();
    await createInSeveralSegments(context, topic, 4_096, { configs: { 'index.interval.bytes': '300' } });
    await fillUnevenly(client, topic, 40);
    await expectLookups(context, topic);

    // A broker may have raised the size of those segments without saying so.
    const large = topicName('large');
    await createInSeveralSegments(context, large, regularSegmentBytes);
    for (let bytes = 0; bytes < regularSegmentBytes; bytes += largeValueBytes)
      await client.store(large, 0, await aBatch(client, new Uint8Array(largeValueBytes)));
    await expectLookups(context, large);
  },
});
