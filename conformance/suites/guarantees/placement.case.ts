import { defineCase } from '../../case.ts';
import { untilNamed } from '../../driver/client/kept-leaders.ts';
import { promised } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import {
  createTopic,
  type PartitionView,
  readTopicView,
  topicApis,
} from '../../testkit/cluster/durable-topics.ts';
import { withAllBrokers } from '../../testkit/cluster/fenced-brokers.ts';
import { metadataRequest } from '../../testkit/cluster/metadata.ts';

/** So many that a placement by chance gives each broker half of them, except once in a thousand runs. */
const perBroker = 32;
const replicatedPartitions = 6;

export default defineCase({
  id: 'guarantees/placement',
  why: 'Replicas protect records, and partitions share the load, only if they are on different brokers.',
  checks: ['GUA-005', 'GUA-006'],
  nodes: 3,
  apis: topicApis,

  async run(context) {
    // Let the cluster place two topics. Each broker must get at least half its share of the partitions of the
    // first, and the replicas of each partition of the second must be on different brokers.
    const { client, cluster, expect, topicName } = context;
    const brokers = new Brokers(context);
    const placed = async (
      partitions: number,
      replicationFactor: number,
    ): Promise<readonly PartitionView[]> => {
      const name = topicName(`factor-${replicationFactor}`);
      await createTopic(brokers, { name, partitions, replicationFactor });
      return await brokers.waitFor(promised('GUA-003', `a leader of each partition of ${name}`), async () => {
        const found = (await readTopicView(brokers, name))?.partitions;
        return found?.length === partitions && found.every(({ leader }) => leader >= 0) ? found : undefined;
      });
    };

    // On shared storage the load may be spread by client, by the broker that is asked, or by response.
    let clients = 0;
    const shownOn = async (node: number): Promise<number> => {
      const version = client.version('Metadata', 9);
      const connection = await client.connect(node);
      const body = metadataRequest(version, [topicName('factor-1')]);
      const { topics } = await connection.call('Metadata', version, body, { clientId: `ktck-${clients++}` });
      await connection.close();
      return topics[0]?.partitions.filter(({ replicaNodes }) => replicaNodes.includes(node)).length ?? 0;
    };

    const single = await withAllBrokers(context, () => placed(perBroker * cluster.nodes.length, 1));
    for (const node of cluster.nodes) {
      const isEnough = (count: number): boolean => count >= perBroker / 2;
      const first = single.filter(({ replicas }) => replicas.includes(node)).length;
      const held = isEnough(first) ? first : await untilNamed(() => shownOn(node), isEnough);
      expect('GUA-006', held, `number of the ${single.length} partitions on broker ${node}`).atLeast(
        perBroker / 2,
      );
    }
    for (const { partition, leader, replicas } of await placed(replicatedPartitions, 3)) {
      expect('GUA-005', replicas, `replicas of partition ${partition}`).holds(
        () => new Set(replicas).size === replicas.length && replicas.includes(leader),
        `different brokers, including the leader ${leader}`,
      );
    }
  },
});
