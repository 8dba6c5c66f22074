import { type CaseContext, defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { regularSegmentBytes } from '../../driver/topics/topic-settings.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { continuesAt } from '../../testkit/records/fetches.ts';
import { firstAtOrAfter, offsetSpec } from '../../testkit/records/list-offsets.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';
import { fillUnevenly } from './answers.ts';

const largeValueBytes = 100_000;

/**
 * Fills more than a segment of the regular size. Each large batch makes the next one an index entry, and the
 * batch after that is newer than all entries of its segment.
 */
async function fillWithPeaks(client: Client, topic: string): Promise<void> {
  const began = (await wallClock(client)) - 60_000n;
  const store = async (value: Uint8Array | string, afterMs: number): Promise<unknown> =>
    await client.store(topic, 0, batch([{ value, timestamp: began + BigInt(afterMs) }]));
  for (let round = 0; round * largeValueBytes < regularSegmentBytes; round++) {
    await store('indexed', round);
    await store('peak', 30_000 + round);
    await store(new Uint8Array(largeValueBytes), round);
  }
}

async function expectLookups(
  { client, expect, evidence, canCheck, eachExample }: CaseContext,
  topic: string,
): Promise<void> {
  const records = (await client.fetchAll(topic, 0)).flatMap((one) => one.records);
  await eachExample(records, async ({ offset }) => {
    const { batches } = await client.fetch(topic, 0, offset, { maxWaitMs: 0, partitionMaxBytes: 1 });
    expect('FET-016', continuesAt(batches[0], offset), `first offset of a Fetch at ${offset}`).equals(offset);
    evidence('offsets');
  });

  const timestamps = records.map(({ timestamp }) => timestamp);
  const found = async (target: bigint): Promise<bigint[]> => {
    const { offset, timestamp } = await client.listOffset(topic, 0, target);
    return [offset, timestamp];
  };
  const targets = [0n, ...new Set(timestamps)].flatMap((time) => [time, time + 1n]);
  await eachExample(targets, async (target) => {
    const expected = firstAtOrAfter(timestamps, target);
    expect('LOF-003', await found(target), `offset and timestamp for time ${target}`, [
      'offset',
      'time',
    ]).equals([expected.offset, expected.timestamp]);
    evidence('times');
  });

  if (!canCheck({ ListOffsets: 7 }, 'LOF-005')) return;
  const largest = timestamps.reduce((max, one) => (one > max ? one : max), -1n);
  const first = firstAtOrAfter(timestamps, largest);
  const what = 'offset and timestamp for the largest timestamp';
  expect('LOF-005.1', await found(offsetSpec.largest), what, ['offset', 'time']).equals([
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

    // A broker may have raised the size of those segments, or have kept its own index interval.
    const large = topicName('large');
    await createInSeveralSegments(context, large, regularSegmentBytes);
    await fillWithPeaks(client, large);
    await expectLookups(context, large);
  },
});
