import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { commitOrJoin, offsetApis } from '../../testkit/groups/committed-offsets.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'committed-offsets/unknown-topic-id',
  why: 'A consumer whose topic was deleted must not get or store an offset for the next topic of that name.',
  checks: ['GOF-007', 'GOF-016'],
  apis: { ...offsetApis, OffsetCommit: 10, OffsetFetch: 10 },

  async run(context) {
    // Commit and fetch offsets by topic id. Only the unknown id gets UNKNOWN_TOPIC_ID (100).
    const { client, expect, topicName } = context;
    const topic = topicName();
    const { topicId } = await client.createTopic(topic);
    const ids = [uuidOf('no topic'), topicId];
    const { id: groupId } = await findGroup(context);
    const inOrder = (topics: unknown): Tree[] =>
      ids.map((id) => asList(asList(topics).find((row) => row.topicId === id)?.partitions)[0] ?? {});

    const offsets = ids.map((id) => ({ topic: id, topicId: id, offset: 4n }));
    const codes = await commitOrJoin(client, groupId, offsets, 10);
    expect('GOF-007', codes, 'error codes for an unknown and a known id', 'error').equals([100, 0]);

    const groups = [{ groupId, topics: ids.map((id) => ({ topicId: id, partitionIndexes: [0] })) }];
    const fetched = inOrder(asList((await client.call('OffsetFetch', 10, { groups })).groups)[0]?.topics);
    expect(
      'GOF-016',
      fetched.map(({ errorCode, committedOffset }) => [errorCode, committedOffset]),
      'error codes and offsets',
      'error',
    ).equals([
      [100, -1n],
      [0, 4n],
    ]);
  },
});
