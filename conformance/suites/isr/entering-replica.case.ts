import { defineCase } from '../../case.ts';
import { absentBroker, nextLeaderEpoch } from '../../testkit/admin/leader-epochs.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';

/** Enough for a leader to ask, and for the controller to answer. */
const proposalMs = 250;

export default defineCase({
  id: 'isr/entering-replica',
  why: 'Any replica in the ISR can be elected. If it is fenced or lacks records, the partition loses them.',
  checks: ['ISR-003', 'ISR-007'],
  controllers: 1,
  apis: { Fetch: 15 },
  config: fakeBrokerConfig,

  async run(context) {
    // A fake follower outside the ISR fetches from the leader. It must not join while it is fenced, nor while
    // its log ends before the start of the leader epoch. With all records it must join.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    // It never fetches, so that the high watermark stays 0.
    const silent = await FakeBroker.join(context);
    const follower = await FakeBroker.open(context);
    await follower.register('first');
    await createOnBrokers(context, topic, [node, silent.id, follower.id], [node, silent.id]);
    await storeAtLeader(client, topic, 2);
    await nextLeaderEpoch(context, topic, await absentBroker(context)); // It begins at offset 2.

    const isInSync = async (offset: bigint): Promise<boolean> => {
      await fetchAsFollower(context, follower, { node, topic, offset });
      return (await partitionState(client, topic)).isr.includes(follower.id);
    };
    const entersWith = async (offset: bigint): Promise<boolean> =>
      await client.within(proposalMs, async () => await isInSync(offset), Boolean, { intervalMs: 50 });
    expect(
      'ISR-007',
      await entersWith(2n),
      'a fenced replica with all records is in the ISR',
      'cluster-state',
    ).equals(false);
    await follower.untilUnfenced();
    const early = await entersWith(1n);
    expect(
      'ISR-003',
      early,
      'a replica that ends below the start of the leader epoch is in the ISR',
      'cluster-state',
    ).equals(false);
    const joined = await client.eventually(async () => await isInSync(2n), Boolean);
    expect('ISR-003', joined, 'a replica with all records is in the ISR', 'cluster-state').equals(true);
  },
});
