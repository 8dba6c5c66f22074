import { type CaseContext, defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { preparation } from '../../driver/waits.ts';
import { requireEffectiveCuts } from '../../testkit/cluster/held-followers.ts';
import { brokersOf } from '../../testkit/cluster/metadata.ts';
import { eventualPartition, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { combinedRequests, singleRequests } from '../../testkit/requests/request-fields.ts';

/** Two of the brokers are in the same rack, and so is any further one. */
const racks = ['a', 'b', 'a'];

/** Expects the follower in rack b as the preferred replica of each partition, in requests with several. */
async function expectForEachPartition(context: CaseContext, follower: number): Promise<void> {
  const { client, cluster, expect, topicName } = context;
  const partitions = [0, 1].map((partition) => ({ partition, fetchOffset: 0n, partitionMaxBytes: 1_024 }));
  const topics = [topicName('t1'), topicName('t2')].map((topic) => ({ topic, partitions }));
  for (const { topic } of topics) await client.createTopic(topic, { partitions: 2, replicas: cluster.nodes });

  for (const request of combinedRequests({ topics, replicaId: -1, rackId: 'b' })) {
    const preferred = await client.eventually(
      async () => {
        const { responses } = await client.call('Fetch', client.version('Fetch', 12), request);
        return responses.flatMap((each) => asList(each.partitions).map((row) => row.preferredReadReplica));
      },
      (found) => found.every((replica) => replica === follower),
    );
    expect('FET-034', preferred, 'preferred replicas of several partitions')
      .equals(singleRequests(request).map(() => follower))
      .orStop();
  }
}

export default defineCase({
  id: 'fetch/closest-replica',
  why: 'Traffic between racks is slow and costs money, but a consumer must not follow a replica that falls behind.',
  checks: ['FET-034', 'FET-035'],
  nodes: racks.length,
  apis: { Fetch: 11 },
  // In ZooKeeper mode the follower that is cut off may be the controller.
  needs: ['partition', 'controllers'],
  config: {
    'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
    'replica.lag.time.max.ms': '2000',
    'auto.leader.rebalance.enable': 'false',
  },
  destructive: true,
  minEvidence: { sent: 1 },

  async run(context) {
    // The leader is in rack a, and one follower in rack b. Only a consumer in rack b is sent to that
    // follower, without records, and only while the follower is in sync.
    const { client, cluster, expect, evidence, topicName } = context;
    await requireEffectiveCuts(context);
    for (const [index, node] of cluster.nodes.entries()) {
      await cluster.stop(node, 'clean');
      await cluster.start(node, { 'broker.rack': racks[index] ?? 'a' });
    }
    await client.waitFor(
      preparation('the racks of all brokers in Metadata'),
      async () => brokersOf(await client.call('Metadata', client.version('Metadata', 12), { topics: [] })),
      (listed) => listed.filter(({ rack }) => rack !== null).length === cluster.nodes.length,
    );
    const [leader, follower] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(3, 'a');
    await untilInSync(client, topic, cluster.nodes);
    const { leader: elected } = await eventualPartition(client, topic, (state) => state.leader === leader);
    expect('FET-034', elected, 'leader of the partition', 'cluster-state').equals(leader).orStop();
    const connection = await client.connect(leader);
    const preferredAndHasRecords = async (rackId: string): Promise<readonly [unknown, boolean]> => {
      const { partition, batches } = await client.fetch(topic, 0, 0n, { connection, rackId, maxWaitMs: 0 });
      return [partition.preferredReadReplica, batches.length > 0];
    };
    const untilReplica = async (rackId: string, wanted: number) =>
      await client.eventually(
        () => preferredAndHasRecords(rackId),
        ([replica]) => replica === wanted,
      );

    await context.eachExample(['', 'a', 'c'], async (rackId) => {
      expect(
        'FET-034',
        await preferredAndHasRecords(rackId),
        `preferred replica and records for rack "${rackId}"`,
      ).equals([-1, true]);
    });
    const sent = await untilReplica('b', follower);
    expect('FET-034', sent, 'preferred replica and records for the rack of a follower').equals([
      follower,
      false,
    ]);
    evidence('sent');
    if (sent[0] === follower) await expectForEachPartition(context, follower);

    await cluster.cut(leader, follower);
    await producer.write(1, 'b');
    const others = cluster.nodes.filter((node) => node !== follower);
    await untilInSync(client, topic, others, 'ISR-001');
    const kept = await untilReplica('b', -1);
    expect('FET-035', kept, 'preferred replica and records when the follower is out of sync').equals([
      -1,
      true,
    ]);
    await cluster.mend(leader, follower);
  },
});
