import { defineCase } from '../../case.ts';
import { allPages, partitionNames } from './topic-partitions.ts';

export default defineCase({
  id: 'metadata/pages',
  why: 'A client that follows the cursor must get each partition once.',
  checks: ['META-024'],
  apis: { DescribeTopicPartitions: 0 },

  async run({ client, expect, topicName, eachExample }) {
    const names = [topicName('a'), topicName('b'), topicName('c')].sort();
    const [first, missing, second] = names as [string, string, string];
    await client.createTopic(second, { partitions: 2 });
    await client.createTopic(first, { partitions: 3 });
    const all = [`${first}-0`, `${first}-1`, `${first}-2`, `${second}-0`, `${second}-1`];
    // A page ends inside a topic, at the end of a topic, and at the end of all. A missing topic lies between
    // the two.
    await eachExample([1, 2, 3, 5], async (limit) => {
      const pages = await allPages(client, [second, missing, first], { limit, mostPages: all.length + 3 });
      const sizes = pages.map((page) => partitionNames(page).length);
      expect('META-024.1', Math.max(...sizes), `partitions in a response with the limit ${limit}`).atMost(
        limit,
      );
      expect('META-024.2', pages.flatMap(partitionNames), `all pages with the limit ${limit}`).equals(all);
      expect('META-024.2', pages.at(-1)!.nextCursor, `last cursor with the limit ${limit}`).equals(null);
    });
  },
});
