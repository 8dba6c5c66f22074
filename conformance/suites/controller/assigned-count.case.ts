import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { createPartitions, untilPartitionCount } from '../../testkit/admin/create-partitions.ts';
import { assignedTopic, createTopics } from '../../testkit/admin/topics.ts';

export default defineCase({
  id: 'controller/assigned-count',
  why: 'A broker that ignores an assignment sees the partition count −1, and creates its default number.',
  checks: ['TOP-064'],
  apis: { CreateTopics: 0 },

  async run({ client, cluster, expect, topicName, untestable }) {
    const name = topicName();
    const replicas = cluster.nodes.slice(0, client.replicationFactor);
    const expectPartitions = async (count: number, api: string): Promise<void> => {
      const { length } = asList((await untilPartitionCount(client, name, count))?.partitions);
      expect('TOP-064', length, `partitions after ${api} with an assignment`).equals(count).orStop();
    };

    const topic = assignedTopic(
      name,
      [0, 1, 2, 3, 4].map((partition) => [partition, replicas]),
    );
    const result = (await createTopics(client, client.version('CreateTopics', 7), [topic])).get(name);
    if (result?.errorCode !== NONE) untestable('the subject refuses a manual assignment');
    await expectPartitions(5, 'CreateTopics');

    if (!client.versions('CreatePartitions')) return;
    const codes = await createPartitions(client, [[name, 7, [replicas, replicas]]]);
    if (codes.get(name) === NONE) await expectPartitions(7, 'CreatePartitions');
  },
});
