import { defineCase } from '../../case.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'metadata/created-with-own-defaults',
  why: 'Brokers and controllers have separate configuration files, and applications see those of the brokers.',
  checks: ['META-019'],
  nodes: 2,
  destructive: true,
  config: { 'auto.create.topics.enable': 'true', 'num.partitions': '2' },

  async run({ client, cluster, expect, topicName }) {
    const broker = cluster.nodes[1]!;
    await cluster.stop(broker, 'clean');
    await cluster.start(broker, { 'num.partitions': '5' });
    const connection = await client.connect(broker);
    const name = topicName();
    const countPartitions = async (): Promise<number> => {
      const body = { topics: [{ name }], allowAutoTopicCreation: true };
      const answer = await connection.call('Metadata', client.version('Metadata', 12), body);
      return (topicNamed(answer, name)?.partitions as readonly Tree[] | undefined)?.length ?? 0;
    };
    const partitions = await client.eventually(countPartitions, (count) => count > 0);
    expect('META-019', partitions, 'number of partitions').equals(5);
  },
});
