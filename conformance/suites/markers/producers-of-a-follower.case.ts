import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'markers/producers-of-a-follower',
  why: 'Operators compare the replicas when a transaction seems to block only some of them.',
  checks: ['MARK-028'],
  nodes: 2,
  apis: { DescribeProducers: 0 },

  async run({ client, cluster, expect, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(2, 'a');
    const { leader } = await untilInSync(client, topic, cluster.nodes);
    const follower = cluster.nodes.find((node) => node !== leader)!;

    const producersAt = async (connection: Connection): Promise<readonly Tree[]> => {
      const topics = [{ name: topic, partitionIndexes: [0] }];
      const body = await connection.call('DescribeProducers', 0, { topics });
      const [partition] = body.topics[0]!.partitions;
      return partition!.activeProducers;
    };
    const atLeader = await producersAt(await client.connect(leader));
    const connection = await client.connect(follower);
    const atFollower = await client.eventually(
      async () => await producersAt(connection),
      ({ length }) => length > 0,
    );
    expect('MARK-028', atFollower, 'producers at the follower').equals(atLeader);
    expect('MARK-028', atFollower.length, 'number of producers').equals(1);
  },
});
