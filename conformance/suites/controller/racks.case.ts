import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { createTopics, newTopic } from '../../testkit/admin/topics.ts';
import { brokersOf, topicNamed } from '../../testkit/cluster/metadata.ts';

/** Any further broker is in rack a. */
const racks = ['a', 'a', 'b'];
const partitions = 6;

export default defineCase({
  id: 'controller/racks',
  why: 'A partition must stay available when a whole rack fails.',
  checks: ['TOP-042'],
  nodes: racks.length,
  destructive: true,

  async run({ client, cluster, expect, topicName }) {
    // With brokers in racks a, a and b, each partition with two replicas has one in each rack. While rack b
    // is down, all new partitions get a leader in rack a.
    for (const [index, node] of cluster.nodes.entries()) {
      await cluster.stop(node, 'clean');
      await cluster.start(node, { 'broker.rack': racks[index] ?? 'a' });
    }
    const metadata = async (names: readonly string[]): Promise<MetadataResponse> =>
      await client.call('Metadata', client.version('Metadata', 12), {
        topics: names.map((name) => ({ name })),
      });
    const brokers = await client.eventually(
      async () => brokersOf(await metadata([])),
      (listed) => listed.filter(({ rack }) => rack !== null).length === cluster.nodes.length,
    );
    const rackOf = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack]));
    const place = async (name: string, replicationFactor: number) => {
      const topic = newTopic(name, { numPartitions: partitions, replicationFactor });
      const result = (await createTopics(client, client.version('CreateTopics', 7), [topic])).get(name);
      expect('TOP-042', result?.errorCode, 'error code of CreateTopics').isError('NONE').orStop();
      return await client.eventually(
        async () => topicNamed(await metadata([name]), name)?.partitions ?? [],
        (rows) => rows.length === partitions && rows.every(({ leaderId }) => leaderId >= 0),
      );
    };
    const replicas = await place(topicName(), 2);
    const used = replicas.map((row) => row.replicaNodes.map((id) => rackOf.get(id)).sort());
    expect('TOP-042.1', used, 'racks of the replicas of each partition').equals(
      Array.from({ length: partitions }, () => ['a', 'b']),
    );

    await cluster.stop(cluster.nodes[racks.indexOf('b')]!, 'clean');
    await client.waitFor(
      preparation('Metadata without the stopped broker'),
      async () => brokersOf(await metadata([])),
      ({ length }) => length < cluster.nodes.length,
    );
    const leading = (await place(topicName('later'), 1)).map(({ leaderId }) => rackOf.get(leaderId));
    expect('TOP-042.2', leading, 'racks of the leaders while rack b is down', 'cluster-state').equals(
      new Array(partitions).fill('a'),
    );
  },
});
