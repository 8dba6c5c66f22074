import { defineCase } from '../../case.ts';
import { Brokers } from './brokers.ts';
import { createTopic, type PartitionView, topicApis, viewOf } from './topics.ts';

const perBroker = 4;

export default defineCase({
  id: 'guarantees/placement',
  why: 'Replicas protect records, and partitions share the load, only if they are on different brokers.',
  checks: ['GUA-005', 'GUA-006'],
  nodes: 3,
  apis: topicApis,

  async run(context) {
    const { cluster, expect, topicName } = context;
    const brokers = new Brokers(context);
    const partitions = perBroker * cluster.nodes.length;
    const placed = async (replicationFactor: number): Promise<readonly PartitionView[]> => {
      const name = topicName(`factor-${replicationFactor}`);
      await createTopic(brokers, { name, partitions, replicationFactor });
      return await brokers.needed(`a leader of each partition of ${name}`, async () => {
        const found = (await viewOf(brokers, name))?.partitions;
        return found?.length === partitions && found.every(({ leader }) => leader >= 0) ? found : undefined;
      });
    };

    const single = await placed(1);
    for (const node of cluster.nodes) {
      const held = single.filter(({ replicas }) => replicas.includes(node)).length;
      expect('GUA-006', held, `number of the ${partitions} partitions on broker ${node}`).atLeast(
        perBroker / 2,
      );
    }
    for (const { partition, leader, replicas } of await placed(3)) {
      expect('GUA-005', replicas, `replicas of partition ${partition}`).holds(
        () => new Set(replicas).size === replicas.length && replicas.includes(leader),
        `different brokers, among them the leader ${leader}`,
      );
    }
  },
});
