import { defineCase } from '../../case.ts';
import { reorderReplicas } from '../../testkit/admin/elections.ts';
import { createTopicByZnode, eventualStateZnode, readStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { errorOfProposal, joinFakeBroker } from '../../testkit/peers/fake-zk-brokers.ts';

const [leader, atTheLimit, aboveIt, behind] = [901, 902, 903, 904];

export default defineCase({
  id: 'state-machines/leader-balance',
  why: 'Each election interrupts clients, so the operator configures how much leader imbalance triggers one.',
  checks: ['STM-031'],
  needs: ['zookeeper', 'listen'],
  apis: { AlterPartition: 3, AlterPartitionReassignments: 0 },
  config: {
    'auto.leader.rebalance.enable': 'true',
    'leader.imbalance.check.interval.seconds': '1',
    'leader.imbalance.per.broker.percentage': '25',
  },
  destructive: true,

  async run(context) {
    // Three fake brokers are preferred leaders of partitions that `leader` leads. With 25 % permitted,
    // `atTheLimit` (one of four) and `behind` (not in the ISR) must not be elected, and `aboveIt` must.
    const { client, expect, topicName } = context;
    const fake = await joinFakeBroker(context, leader);
    for (const id of [atTheLimit, aboveIt, behind]) await joinFakeBroker(context, id);
    const both = { client, zookeeper: fake.zookeeper };
    await createTopicByZnode(both, topicName('balanced'), [
      [atTheLimit],
      [atTheLimit],
      [atTheLimit],
      [aboveIt],
    ]);
    /** A topic whose first replica is this broker, and whose leader is another. */
    const unbalanced = async (name: string, first: number): Promise<string> => {
      const topic = topicName(name);
      await createTopicByZnode(both, topic, [[leader, first]]);
      if (first === behind) await errorOfProposal(client, fake, topic, [leader]);
      await reorderReplicas(client, topic, [first, leader]);
      return topic;
    };

    const kept = [
      ['with one of four partitions led by another', await unbalanced('limit', atTheLimit)],
      ['that is not in sync', await unbalanced('behind', behind)],
    ] as const;
    // The second election shows that a whole check has passed.
    for (const partitions of ['two', 'three']) {
      const topic = await unbalanced(partitions, aboveIt);
      const state = await eventualStateZnode(both, topic, 0, (found) => found.leader === aboveIt);
      expect(
        'STM-031',
        state?.leader,
        `leader for a broker with one of ${partitions} partitions led by another`,
        'cluster-state',
      )
        .equals(aboveIt)
        .orStop();
    }
    for (const [what, topic] of kept) {
      const state = await readStateZnode(both.zookeeper, topic);
      expect('STM-031', state?.leader, `leader for a broker ${what}`, 'cluster-state').equals(leader);
    }
  },
});
