import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'committed-offsets/deleted',
  why: 'A consumer whose offset is deleted while it reads would start again elsewhere.',
  checks: ['GOF-012'],
  apis: { ...groupApis, ...offsetApis, OffsetDelete: 0 },
  minEvidence: { deleted: 1 },

  async run(context) {
    // Delete the offsets of two topics while a member subscribes to one of them. That one gets
    // GROUP_SUBSCRIBED_TO_TOPIC (86) and keeps its offset; the other offset is deleted.
    const { client, expect, evidence, topicName } = context;
    const [subscribed, unsubscribed] = [topicName('read'), topicName('left')];
    for (const topic of [subscribed, unsubscribed]) await client.createTopic(topic);
    const group = await findGroup(context);
    const offsets = [subscribed, unsubscribed].map((topic) => ({ topic, offset: 4n }));
    await storeOffsets(client, group.id, offsets);
    const [member] = await group.stable({
      protocols: [{ name: 'range', metadata: encodeSubscription(subscribed) }],
    });

    const remove = async (groupId: string): Promise<Tree> => {
      const topics = [subscribed, unsubscribed].map((name) => ({
        name,
        partitions: [{ partitionIndex: 0 }],
      }));
      return await client.call('OffsetDelete', 0, { groupId, topics });
    };
    await independently(context, async () => {
      const unknown = await remove(`${group.id}-unknown`);
      expect('GOF-012', unknown.errorCode, 'OffsetDelete of an unknown group').isError('GROUP_ID_NOT_FOUND');
    });
    const answers = (await remove(group.id)).topics as readonly Tree[];
    const codes = answers.map(({ name, partitions }) => [
      name,
      (partitions as readonly Tree[])[0]?.errorCode,
    ]);
    expect('GOF-012', Object.fromEntries(codes), 'codes by topic', 'error').equals({
      [subscribed]: 86,
      [unsubscribed]: 0,
    });
    const offsetOf = async (topic: string) => (await fetchOffset(client, group.id, topic)).committedOffset;
    expect(
      'GOF-012.2',
      [await offsetOf(subscribed), await offsetOf(unsubscribed)],
      'offsets after it',
    ).equals([4n, -1n]);
    evidence('deleted');
    await member!.leave(); // No check follows.
  },
});
