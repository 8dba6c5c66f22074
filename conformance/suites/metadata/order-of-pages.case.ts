import { defineCase } from '../../case.ts';
import { allPages, partitionNames } from './topic-partitions.ts';

/**
 * Ends of topic names, in the order of their bytes. A collation orders letter case, punctuation or numbers in
 * another way.
 */
const suffixes = ['Billing', 'a-z', 'a10', 'a9', 'a_b', 'audit'];

export default defineCase({
  id: 'metadata/order-of-pages',
  why: 'A broker that sorts topics by a collation, and compares the cursor by bytes, repeats or skips pages.',
  checks: ['META-024'],
  apis: { DescribeTopicPartitions: 0 },

  async run({ client, expect, topicName }) {
    // Page through these topics, one partition at a time. Each partition must appear exactly once.
    const names = suffixes.map((end) => topicName(end));
    for (const name of names.toReversed()) await client.createTopic(name);

    const pages = await allPages(client, names.toReversed(), { limit: 1, mostPages: names.length + 3 });
    // Any order of names will do if the cursor follows it too.
    expect('META-024.2', pages.flatMap(partitionNames).sort(), 'the partitions of all pages')
      .equals(names.map((name) => `${name}-0`))
      .orStop();
    expect('META-024.2', pages.at(-1)!.nextCursor, 'last cursor').equals(null);
  },
});
