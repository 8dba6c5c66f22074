import { defineCase } from '../../case.ts';
import { allPages, partitionNames } from './topic-partitions.ts';

/** In the order of their bytes. A collation orders letter case, punctuation or numbers in another way. */
const ends = ['Billing', 'a-z', 'a10', 'a9', 'a_b', 'audit'];

export default defineCase({
  id: 'metadata/order-of-pages',
  why: 'A broker that sorts topics by a collation, and compares the cursor by bytes, repeats or skips pages.',
  checks: ['META-024'],
  apis: { DescribeTopicPartitions: 0 },

  async run({ client, expect, topicName }) {
    const names = ends.map((end) => topicName(end));
    for (const name of names.toReversed()) await client.createTopic(name);

    const pages = await allPages(client, names.toReversed(), { limit: 1, mostPages: names.length + 3 });
    // Any order of names will do if the cursor follows it too.
    expect('META-024.2', pages.flatMap(partitionNames).sort(), 'the partitions of all pages')
      .equals(names.map((name) => `${name}-0`))
      .orStop();
    expect('META-024.2', pages.at(-1)!.nextCursor, 'last cursor').equals(null);
  },
});
