import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { clusterDefaultResource, setBrokerConfigs } from '../../testkit/admin/configs.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { eventualIsr, sortedIds, untilPartition } from '../../testkit/cluster/replicas.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

const bytesPerSecond = 10_000;
const batches = 15;
const valueBytes = 3_800;
/** A broker may send a second's worth of bytes before it measures a rate. */
const leastMs = (batches * valueBytes * 1_000) / bytesPerSecond - 2_500;

export default defineCase({
  id: 'reassignment/throttled',
  why: 'Copying many partitions must leave bandwidth for producers and consumers.',
  checks: ['RAS-007'],
  nodes: 3,
  needs: ['controllers'], // In ZooKeeper mode brokers learn of a throttle some time after the response.
  apis: { AlterPartitionReassignments: 0, IncrementalAlterConfigs: 0 },
  axes: { side: ['leader', 'follower'] },
  config: { 'replica.fetch.max.bytes': '4096', 'replica.fetch.response.max.bytes': '4096' },

  async run({ client, cluster, expect, axis, topicName }) {
    // Add a replica to a partition of about 57 kB while the leader or the follower is throttled to 10 kB a
    // second. The copy must end, but not sooner than that rate allows.
    const [first, second] = cluster.nodes as [number, number, number];
    const { side } = axis;
    await setBrokerConfigs(client, clusterDefaultResource, {
      [`${side}.replication.throttled.rate`]: `${bytesPerSecond}`,
    });
    const topic = topicName();
    const throttled = {
      [`${side}.replication.throttled.replicas`]: `0:${side === 'leader' ? first : second}`,
    };
    await client.createTopic(topic, { replicas: [first], configs: throttled });
    await fillPartition(client, topic, { batches, recordsEach: 1, valueBytes });

    const { monotonicMs: startMs } = await client.now();
    const code = await errorOfReassignment(client, topic, [first, second]);
    expect('RAS-007.1', code, 'error code of the reassignment').isError('NONE').orStop();
    const { isr } = await eventualIsr(client, topic, [first, second]);
    const { monotonicMs: endMs } = await client.now();
    expect('RAS-007.2', isr, 'ISR after the copy', 'cluster-state').equals(sortedIds([first, second]));
    expect(
      'RAS-007.1',
      endMs - startMs,
      'milliseconds until the new replica was in sync',
      'duration',
    ).atLeast(leastMs);
    await untilPartition(
      client,
      topic,
      ({ replicas }) => replicas.length === 2,
      promised('RAS-003', 'the end of the reassignment'),
    );
  },
});
