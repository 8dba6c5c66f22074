import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';

export default defineCase({
  id: 'committed-offsets/subscribed-topics',
  why: 'Members of one group can read different topics, and change them.',
  checks: ['GOF-024'],
  apis: { ...groupApis, ...offsetApis, OffsetDelete: 0 },

  async run(context) {
    // Two members subscribe to topics a and b; c is named only in a protocol that the group does not use.
    // OffsetDelete refuses a subscribed topic with GROUP_SUBSCRIBED_TO_TOPIC (86), and deletes the others.
    const { client, expect, topicName } = context;
    const names = [topicName('a'), topicName('b'), topicName('c')] as const;
    const [a, b, c] = names;
    for (const name of names) await client.createTopic(name);
    const offsets = names.map((topic) => ({ topic, offset: 4n }));
    /** The error code for each topic, and its offset afterwards. */
    const removeAll = async (groupId: string): Promise<unknown[]> => {
      const topics = names.map((name) => ({ name, partitions: [{ partitionIndex: 0 }] }));
      const rows = asList((await client.call('OffsetDelete', 0, { groupId, topics })).topics);
      const results = [];
      for (const topic of names) {
        const [partition] = asList(rows.find(({ name }) => name === topic)?.partitions);
        results.push([partition?.errorCode, (await fetchOffset(client, groupId, topic)).committedOffset]);
      }
      return results;
    };
    const kept = [86, 4n];
    const deleted = [0, -1n];

    const group = await findGroup(context);
    await storeOffsets(client, group.id, offsets);
    const protocols = [
      { name: 'unused', metadata: encodeSubscription(c) },
      { name: 'range', metadata: encodeSubscription(b) },
    ];
    const [staying, leaving] = await group.stable(
      { protocols: [{ name: 'range', metadata: encodeSubscription(a) }] },
      { protocols },
    );
    expect('GOF-024', await removeAll(group.id), 'OffsetDelete with two members', 'error').equals([
      kept,
      kept,
      deleted,
    ]);
    await leaving!.mustLeave();
    await staying!.mustJoin();
    await staying!.mustSync();
    expect('GOF-024.2', await removeAll(group.id), 'OffsetDelete after one has left', 'error').equals([
      kept,
      deleted,
      deleted,
    ]);
  },
});
