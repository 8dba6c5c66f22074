import { defineCase } from '../../case.ts';
import { topicNamed, topicsOf } from '../../testkit/cluster/metadata.ts';
import type { Tree } from '../../wire/tree.ts';
import { describeTopics, partitionNames } from './topic-partitions.ts';

export default defineCase({
  id: 'metadata/chosen-cursor',
  why: 'Topics are created and deleted between two pages, so a cursor can point anywhere.',
  checks: ['META-031', 'META-032'],
  apis: { DescribeTopicPartitions: 0 },

  async run({ client, expect, topicName, eachExample }) {
    // Send DescribeTopicPartitions with cursors that no response has returned. Each page must begin with the
    // first existing partition at or after the cursor.
    const names = [topicName('a'), topicName('b'), topicName('c')].sort();
    const [first, missing, last] = names as [string, string, string];
    await client.createTopic(first, { partitions: 3 });
    await client.createTopic(last, { partitions: 2 });
    const at = (name: string, partitionIndex: number): Tree => ({ topicName: name, partitionIndex });
    // Each row: description, requested topics, cursor, partition limit, expected partitions, expected next
    // cursor.
    const rows: readonly (readonly [
      string,
      readonly string[],
      Tree,
      number,
      readonly string[],
      Tree | null,
    ])[] = [
      ['inside a topic', names, at(first, 2), 2, [`${first}-2`, `${last}-0`], at(last, 1)],
      ['behind the last partition', names, at(first, 5), 1, [`${last}-0`], at(last, 1)],
      ['at a missing topic', names, at(missing, 1), 2, [`${last}-0`, `${last}-1`], null],
      ['at the last partition', names, at(last, 1), 5, [`${last}-1`], null],
      [
        'one page before another topic',
        [first, last],
        at(first, 1),
        2,
        [`${first}-1`, `${first}-2`],
        at(last, 0),
      ],
      ['among all topics', [], at(first, 1), 1, [`${first}-1`], at(first, 2)],
    ];
    await eachExample(rows, async ([where, asked, cursor, limit, partitions, next]) => {
      const page = await describeTopics(client, asked, { limit, cursor });
      expect(
        'META-031',
        [partitionNames(page), page.nextCursor],
        `partitions and next cursor for a cursor ${where}`,
      ).equals([partitions, next]);
    });

    const invalid = `${last} b`;
    const answer = await describeTopics(client, [invalid, last, last]);
    expect('META-032', topicNamed(answer, invalid)?.errorCode, 'error code of an invalid name').isError(
      'INVALID_TOPIC_EXCEPTION',
    );
    expect(
      'META-032',
      [topicsOf(answer).length, partitionNames(answer)],
      'number of topics, and partitions of one that is named twice',
    ).equals([2, [`${last}-0`, `${last}-1`]]);
    await client.expectAlive();
  },
});
