import { type CaseContext, defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { type FetchLimits, PlainConsumer } from '../../testkit/records/plain-consumer.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';

const segmentBytes = 4_096;
/** Sizes are given in units of a twelfth of a segment, because the broker may choose the segment size. */
const unitsPerSegment = 12;
/** The sizes of consecutive batches, in units. A small one fits where the one before it did not. */
const batchSizes = [0, 1, 1, 3, 0, 1, 2, 1, 0, 0, 2];
/**
 * The byte limits of the consumers, in units. The lowest is below every batch, and the highest above a
 * segment.
 */
const limits = [0.01, 2.7, 7, 20];
/** Some brokers close a segment after a few seconds, whatever the topic says. */
const ageMs = 8_000;

/** Appends batches of these sizes with one to three records each, and adds the records to `sent`. */
async function append(
  { client }: CaseContext,
  topic: string,
  sizesBytes: readonly number[],
  sent: string[],
): Promise<bigint> {
  const timestamp = await wallClock(client);
  let endOffset = 0n;
  for (const [at, sizeBytes] of sizesBytes.entries()) {
    const count = 1 + (at % 3);
    const values = Array.from({ length: count }, (_, each) =>
      `${sent.length + each}-`.padEnd(sizeBytes / count, 'x'),
    );
    const bytes = batch(values.map((value) => ({ value, timestamp })));
    endOffset = (await client.store(topic, 0, bytes)).baseOffset + BigInt(count);
    sent.push(...values);
  }
  return endOffset;
}

export default defineCase({
  id: 'fetch/backlog',
  why: 'A consumer that is behind reads closed segments in many responses, and its limits end them at any batch.',
  checks: ['FET-047', 'FET-005'],
  axes: { closedBy: ['size', 'age'] },

  async run(context) {
    // Write batches of mixed sizes into several segments, and read them from the start with various byte
    // limits. Each consumer must get all records in order, and only a single batch may exceed its limit.
    const { client, expect, axis, topicName, eachExample } = context;
    const topic = topicName();
    const isAged = axis.closedBy === 'age';
    if (isAged) await client.createTopic(topic, { optionalConfigs: { 'segment.ms': String(ageMs / 2) } });
    const sizeBytes = isAged ? segmentBytes : await createInSeveralSegments(context, topic, segmentBytes);
    const unitBytes = sizeBytes / unitsPerSegment;
    const sizes = batchSizes.map((units) => units * unitBytes);
    const sent: string[] = [];

    await append(context, topic, [...sizes, ...sizes], sent);
    if (isAged) await client.sleep(ageMs);
    const endOffset = await append(context, topic, sizes.slice(0, 5), sent);

    const examples = limits.flatMap((units, at): FetchLimits[] => {
      const bytes = Math.ceil(units * unitBytes);
      return at % 2 === 0
        ? [{ partitionMaxBytes: bytes }]
        : [{ partitionMaxBytes: bytes }, { maxBytes: bytes }];
    });
    await eachExample(examples, async (limit) => {
      const name = limit.maxBytes
        ? `max_bytes=${limit.maxBytes}`
        : `partition_max_bytes=${limit.partitionMaxBytes}`;
      const consumer = new PlainConsumer(context, topic, limit);
      let largestBytes = 0;
      await consumer.readUpTo(endOffset, ({ records, batches }) => {
        if (batches.length > 1) largestBytes = Math.max(largestBytes, records.length);
        const values = consumer.received.map(({ value }) => value);
        expect('FET-047', values, `records that a consumer has got with ${name}`, {
          compares: 'records',
          consequence: 'records',
        })
          .equals(sent.slice(0, values.length))
          .orStop();
      });
      expect('FET-005', largestBytes, `most bytes of several batches with ${name}`, 'detail').atMost(
        limit.maxBytes ?? limit.partitionMaxBytes!,
      );
    });
  },
});
