/**
 * An index has entries for only some batches of a segment. This case fills several segments with timestamps
 * that are out of order, and then looks up every offset with Fetch and every timestamp with ListOffsets.
 */
import { type CaseContext, defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents } from '../../testkit/records/batches.ts';
import { fillUnevenly } from '../../testkit/records/fetches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';

/** The smallest `segment.bytes` that every release accepts. */
const largeSegmentBytes = 1_048_576;
const largeValueBytes = 100_000;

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
    await createInSeveralSegments(context, large, largeSegmentBytes);
    await fillWithPeaks(client, large);
    await expectLookups(context, large);
  },
});

/** Looks up the offset and the timestamp of each record, and the largest timestamp. */
async function expectLookups(
  { client, expect, evidence, canCheck, eachExample }: CaseContext,
  topic: string,
): Promise<void> {
  const records = contents(await client.fetchAll(topic, 0));

  // A Fetch begins with the batch that contains its offset.
  await eachExample(records, async ({ offset }) => {
    const { batches } = await client.fetch(topic, 0, offset, { maxWaitMs: 0, partitionMaxBytes: 1 });
    const [first] = batches;
    const isInFirst =
      first && first.baseOffset <= offset && offset - first.baseOffset <= first.lastOffsetDelta;
    expect('FET-016', isInFirst ? offset : first?.baseOffset, `first offset of a Fetch at ${offset}`).equals(
      offset,
    );
    evidence('offsets');
  });

  // ListOffsets returns the first record whose timestamp is at or after the target, or −1 if there is none.
  const timestamps = records.map(({ timestamp }) => timestamp);
  const expectLookup = async (id: 'LOF-003' | 'LOF-005.1', asked: bigint, target: bigint, what: string) => {
    const index = timestamps.findIndex((timestamp) => timestamp >= target);
    const expected = { offset: BigInt(index), timestamp: timestamps[index] ?? -1n };
    const { offset, timestamp } = await client.listOffset(topic, 0, asked);
    expect(id, [offset, timestamp], `offset and timestamp for ${what}`, ['offset', 'time']).equals([
      expected.offset,
      expected.timestamp,
    ]);
  };
  const targets = [0n, ...new Set(timestamps)].flatMap((time) => [time, time + 1n]);
  await eachExample(targets, async (target) => {
    await expectLookup('LOF-003', target, target, `time ${target}`);
    evidence('times');
  });

  if (!canCheck({ ListOffsets: 7 }, 'LOF-005')) return;
  const largest = timestamps.reduce((max, one) => (one > max ? one : max), -1n);
  await expectLookup('LOF-005.1', offsetSpec.largest, largest, 'the largest timestamp');
}

/**
 * Fills more than one large segment. Each large batch makes the next one an index entry, and the batch after
 * that is newer than all entries of its segment.
 */
async function fillWithPeaks(client: Client, topic: string): Promise<void> {
  const began = (await wallClock(client)) - 60_000n;
  const store = async (value: Uint8Array | string, afterMs: number): Promise<unknown> =>
    await client.store(topic, 0, batch([{ value, timestamp: began + BigInt(afterMs) }]));
  for (let turn = 0; turn * largeValueBytes < largeSegmentBytes; turn++) {
    await store('indexed', turn);
    await store('peak', 30_000 + turn);
    await store(new Uint8Array(largeValueBytes), turn);
  }
}
