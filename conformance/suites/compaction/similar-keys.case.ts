import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic } from '../../testkit/records/compacted-topic.ts';

/** Key lengths around the block sizes of common hash functions. */
const lengths = [1, 2, 3, 4, 5, 55, 56, 63, 64, 65, 128, 135];

/** Keys that differ in one byte at any position, in the order of two bytes, or only in their length. */
const similar = lengths.flatMap((length) => [
  '\0'.repeat(length),
  ...Array.from({ length }, (_, at) => `${'a'.repeat(at)}b`.padEnd(length, 'a')),
]);

/** Keys that are equal after they were decoded as UTF-8. */
const notText = ['\x80', '\x81', '\xfe', '\xff', '\xef\xbf\xbd'];

/** More keys than their compressed bytes suggest. */
const short = Array.from({ length: 1_500 }, (_, at) => `${at}`);

export default defineCase({
  id: 'compaction/similar-keys',
  why: 'A cleaner that treats two different keys as equal removes the last value of the first.',
  checks: ['CMP-001', 'CMP-002', 'CMP-019'],
  waitsFor: ['compaction'],

  async run(context) {
    // Write many keys that are easy to confuse, and replace every third. Each key must keep its last value.
    const timestamp = await wallClock(context.client);
    const log = await CompactedTopic.create(context, context.topicName(), {}, 65_536);
    const send = async (some: readonly string[], value: string) =>
      await log.sendRecords(
        some.map((key) => ({ key: Buffer.from(key, 'latin1'), value, timestamp })),
        { codec: 'gzip' },
      );
    // The first keys are replaced before the many others come, so that a map of keys must keep them while it
    // grows.
    for (const keys of [['', ...similar, ...notText], short]) {
      await send(keys, 'first');
      await send(keys.filter((_, at) => at % 3 === 0).reverse(), '');
    }
    await log.closeSegment();
    await log.expectCleaned('CMP-019', 'remaining offsets', 'after cleaning');
  },
});
