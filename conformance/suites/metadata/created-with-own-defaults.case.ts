import { defineCase } from '../../case.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';

export default defineCase({
  id: 'metadata/created-with-own-defaults',
  why: 'Brokers and controllers have separate configuration files, and applications see those of the brokers.',
  checks: ['META-019'],
  nodes: 2,
  destructive: true,
  config: { 'auto.create.topics.enable': 'true', 'num.partitions': '2' },
  optionalConfig: { 'default.replication.factor': '1' },

  async run({ client, cluster, config, expect, topicName }) {
    // Restart one broker with other topic defaults than the rest of the cluster. A topic that a Metadata
    // request to this broker creates must have that broker's defaults.
    const broker = cluster.nodes[1]!;
    await cluster.stop(broker, 'clean');
    const hasFactor = config['default.replication.factor'] !== undefined;
    await cluster.start(broker, {
      'num.partitions': '5',
      ...(hasFactor && { 'default.replication.factor': '2' }),
    });
    const connection = await client.connect(broker);
    const name = topicName();
    const countReplicas = async (): Promise<number[]> => {
      const body = { topics: [{ name }], allowAutoTopicCreation: true };
      const answer = await connection.call('Metadata', client.version('Metadata', 12), body);
      return (topicNamed(answer, name)?.partitions ?? []).map(({ replicaNodes }) => replicaNodes.length);
    };
    const replicas = await client.eventually(countReplicas, ({ length }) => length > 0);
    expect('META-019', replicas.length, 'number of partitions').equals(5);
    if (hasFactor) expect('META-019', replicas[0], 'number of replicas').equals(2);
  },
});
