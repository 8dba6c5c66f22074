import { defineCase } from '../../case.ts';
import { findGroup, type Group, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';

/** The last version of OffsetCommit that has retention_time_ms. */
const lastWithRetentionTime = 4;

export default defineCase({
  id: 'committed-offsets/expiry-with-members',
  why: 'An active group must keep the offsets that it may need, even in the middle of a rebalance.',
  checks: ['GOF-019', 'GOF-010'],
  apis: { ...groupApis, ...offsetApis },
  needs: ['config'],
  config: { 'offsets.retention.minutes': '1', 'offsets.retention.check.interval.ms': '500' },

  async run(context) {
    // Two groups commit offsets with a short retention, for a subscribed topic and for another. The stable
    // group loses only the offset of the other topic. The group in a rebalance keeps both.
    const { client, expect, topicName } = context;
    const [subscribed, unsubscribed] = [topicName('read'), topicName('left')];
    for (const topic of [subscribed, unsubscribed]) await client.createTopic(topic);
    const options = {
      protocols: [{ name: 'range', metadata: encodeSubscription(subscribed) }],
      sessionTimeoutMs: 300_000,
      rebalanceTimeoutMs: 300_000,
    };
    const commitBriefly = async (group: Group, { id, generation }: Member): Promise<void> => {
      const offsets = [subscribed, unsubscribed].map((topic) => ({ topic, offset: 4n }));
      const changes = { memberId: id, generationIdOrMemberEpoch: generation, retentionTimeMs: 1_000n };
      await storeOffsets(
        client,
        group.id,
        offsets,
        client.version('OffsetCommit', lastWithRetentionTime),
        changes,
      );
    };
    const offsetsOf = async ({ id }: Group): Promise<unknown[]> => [
      (await fetchOffset(client, id, subscribed)).committedOffset,
      (await fetchOffset(client, id, unsubscribed)).committedOffset,
    ];

    const [rebalancing, stable] = [
      await findGroup(context, 'rebalancing'),
      await findGroup(context, 'stable'),
    ];
    const [slow] = await rebalancing.stable(options);
    await (await rebalancing.member(options)).sendJoin();
    await slow!.heartbeatUntilError();
    await commitBriefly(rebalancing, slow!);
    // The stable group commits later. So when its offset has expired, the expiry check has also seen those of
    // the rebalancing group.
    const [member] = await stable.stable(options);
    for (const round of ['first', 'second']) {
      await commitBriefly(stable, member!);
      const found = await client.eventually(
        async () => await offsetsOf(stable),
        (offsets) => offsets.includes(-1n),
      );
      expect(
        'GOF-010',
        found,
        `offsets of a topic that is read and of another one, the ${round} time`,
      ).equals([4n, -1n]);
    }
    expect('GOF-019', await offsetsOf(rebalancing), 'offsets of a group in a rebalance').equals([4n, 4n]);
  },
});
