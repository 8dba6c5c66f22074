import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';

/** The last version of OffsetCommit that has retention_time_ms. */
const lastWithRetentionTime = 4;

export default defineCase({
  id: 'committed-offsets/expiry-of-other-protocols',
  why: 'Kafka Connect and other frameworks have protocols of their own, and need their offsets while they run.',
  checks: ['GOF-025', 'GOF-010'],
  apis: { ...groupApis, ...offsetApis },
  needs: ['config'],
  config: { 'offsets.retention.minutes': '1', 'offsets.retention.check.interval.ms': '500' },

  async run(context) {
    // Two groups with a member commit an offset with a short retention, for a topic outside their
    // subscription. It expires in the consumer group, and stays in the group of the protocol type `connect`.
    const { client, expect, topicName } = context;
    const topic = topicName('committed');
    await client.createTopic(topic);
    /** A stable group, and a function that commits an offset of a topic that its member does not name. */
    const groupOf = async (protocolType: string) => {
      const group = await findGroup(context, protocolType);
      const protocols = [{ name: 'range', metadata: encodeSubscription(topicName('other')) }];
      const [member] = await group.stable({ protocolType, protocols, sessionTimeoutMs: 300_000 });
      const changes = {
        memberId: member!.id,
        generationIdOrMemberEpoch: member!.generation,
        retentionTimeMs: 500n,
      };
      const version = client.version('OffsetCommit', lastWithRetentionTime);
      return {
        commit: () => storeOffsets(client, group.id, [{ topic, offset: 5n }], version, changes),
        offset: async () => (await fetchOffset(client, group.id, topic)).committedOffset,
      };
    };
    const [workers, consumers] = [await groupOf('connect'), await groupOf('consumer')];

    await workers.commit();
    // After a later offset has expired twice, a whole expiry check has seen the offset of the workers.
    for (const round of ['first', 'second']) {
      await consumers.commit();
      const expired = await client.eventually(consumers.offset, (offset) => offset === -1n);
      expect('GOF-010', expired, `offset of the consumer group, the ${round} time`).equals(-1n).orStop();
    }
    expect('GOF-025', await workers.offset(), 'offset of the group with the protocol type connect').equals(
      5n,
    );
  },
});
