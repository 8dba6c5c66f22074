import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { withoutController } from '../../testkit/cluster/zk-controller.ts';
import { createTopicByZnode, eventualStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { joinFakeBroker } from '../../testkit/peers/fake-zk-brokers.ts';

const allowsUnclean = JSON.stringify({ version: 1, config: { 'unclean.leader.election.enable': 'true' } });

export default defineCase({
  id: 'broker-failure/last-in-sync-replica',
  why: 'A live replica outside the ISR lacks acknowledged records, so only its topic can allow its election.',
  checks: ['FAI-003', 'FOV-004', 'ELE-032'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // The only in-sync replica of two topics is lost. The topic that allows unclean elections gets the other
    // replica as its leader; the other topic has none. This happens once under the active controller, and
    // once while there is no controller, so that the next one has to find it.
    const { client, cluster, expect, topicName } = context;
    const zookeeper = await ZooKeeper.open(context);
    const clients = { client, zookeeper };
    const stored = async (topic: string, leader: number): Promise<unknown> => {
      const state = await eventualStateZnode(clients, topic, 0, (found) => found.leader === leader);
      return [state?.leader, state?.isr];
    };

    for (const [requirement, controller] of [
      ['FAI-003', 'active'],
      ['FOV-004', 'next'],
    ] as const) {
      // The second replica is outside the ISR, because its broker joins after the creation.
      const [lost, behind] = controller === 'active' ? [901, 902] : [903, 904];
      const [clean, unclean] = [topicName(`clean-${controller}`), topicName(`unclean-${controller}`)];
      const leader = await joinFakeBroker(context, lost);
      await zookeeper.change({ create: `/config/topics/${unclean}`, data: allowsUnclean });
      for (const topic of [clean, unclean]) await createTopicByZnode(clients, topic, [[lost, behind]]);
      await joinFakeBroker(context, behind);

      if (controller === 'next') await withoutController(clients, cluster.nodes);
      await leader.leave();
      if (controller === 'next') await zookeeper.change({ delete: '/controller' });

      const what = `leader and ISR from the ${controller} controller`;
      expect(
        'ELE-032',
        await stored(unclean, behind),
        `${what}, with unclean elections`,
        'cluster-state',
      ).equals([behind, [behind]]);
      expect(requirement, await stored(clean, -1), what, 'cluster-state').equals([-1, [lost]]);
    }
  },
});
