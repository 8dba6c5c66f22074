/**
 * In ZooKeeper mode, sends six administrative requests to a broker that is not the controller. Each gets
 * NOT_CONTROLLER, and changes no znode.
 */
import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { expectNoEffect, firstErrorIn, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'controller-election/other-broker',
  why: 'Administrative clients look for the controller again only after this error.',
  checks: ['CEL-008'],
  needs: ['zookeeper'],
  nodes: 2,
  apis: {
    CreateTopics: 0,
    CreatePartitions: 0,
    DeleteTopics: 0,
    ElectLeaders: 1,
    AlterPartitionReassignments: 0,
    ListPartitionReassignments: 0,
  },

  async run(context) {
    const { client, cluster, topicName, untestable } = context;
    const [topic, another] = [topicName(), topicName('another')];
    await client.createTopic(topic, { replicas: [cluster.nodes[0]!] });
    const zookeeper = await ZooKeeper.open(context);
    const controller =
      (await storedController(zookeeper))?.brokerId ?? untestable('the cluster has no controller');
    const connection = await client.connect(cluster.nodes.find((node) => node !== controller));
    const requests: Readonly<Record<string, Tree>> = {
      CreateTopics: { topics: [newTopic(another)] },
      CreatePartitions: { topics: [{ name: topic, count: 2, assignments: null }] },
      DeleteTopics: { topicNames: [topic] },
      ElectLeaders: { electionType: 0, topicPartitions: [{ topic, partitions: [0] }] },
      AlterPartitionReassignments: {
        topics: [{ name: topic, partitions: [{ partitionIndex: 0, replicas: [cluster.nodes[1]!] }] }],
      },
      ListPartitionReassignments: { topics: null },
    };

    const refusals = Object.entries(requests).map(
      ([api, body]): Refusal => ({
        id: 'CEL-008',
        what: api,
        error: 'NOT_CONTROLLER',
        send: async () =>
          firstErrorIn(await connection.request(api, client.version(api, 5), { ...body, timeoutMs: 10_000 })),
      }),
    );
    const paths = [`/brokers/topics/${topic}`, `/brokers/topics/${another}`, `/admin/delete_topics/${topic}`];
    const versions = async (): Promise<unknown[]> => {
      const found: unknown[] = [];
      for (const path of paths) found.push((await zookeeper.get(path))?.version);
      return found;
    };
    await expectNoEffect(context, versions, refusals);
  },
});
