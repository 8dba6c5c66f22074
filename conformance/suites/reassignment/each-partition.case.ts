import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'reassignment/each-partition',
  why: 'A plan for many partitions must be carried out as far as possible, and report the failures.',
  checks: ['RAS-013'],
  nodes: 3,
  apis: { AlterPartitionReassignments: 0 },

  async run(context) {
    // One request reassigns several partitions, of which some must fail. The others move all the same. Error
    // code 3 is UNKNOWN_TOPIC_OR_PARTITION, and 38 is INVALID_REPLICATION_FACTOR.
    const { client, cluster, expect, topicName } = context;
    const [first, second, third] = cluster.nodes as [number, number, number];
    const [topic, missing] = [topicName(), topicName('missing')];
    await client.createTopic(topic, { partitions: 3, replicas: [first] });
    const version = client.version('AlterPartitionReassignments');
    const entry = (partitionIndex: number, ...replicas: readonly number[]): Tree => ({
      partitionIndex,
      replicas,
    });
    const reassign = async (topics: readonly Tree[], more: Tree = {}): Promise<unknown> => {
      const { responses } = await client.call('AlterPartitionReassignments', version, {
        timeoutMs: 30_000,
        topics,
        ...more,
      });
      const codes = asList(responses).flatMap(({ name, partitions }) =>
        asList(partitions).map(({ partitionIndex, errorCode }) => [`${name}-${partitionIndex}`, errorCode]),
      );
      return Object.fromEntries(codes);
    };
    const replicasOf = async (partition: number): Promise<readonly number[]> =>
      (await partitionState(client, topic, { partition })).replicas;
    const untilOn = async (partition: number, broker: number): Promise<unknown> =>
      await client.eventually(
        async () => await replicasOf(partition),
        (replicas) => replicas.join() === String(broker),
      );

    const withMissingPartitions = async (): Promise<void> => {
      const codes = await reassign([
        { name: missing, partitions: [entry(0, second)] },
        { name: topic, partitions: [entry(3, second), entry(0, second), entry(1, third)] },
      ]);
      expect('RAS-013.1', codes, 'error codes', 'error')
        .equals({ [`${missing}-0`]: 3, [`${topic}-3`]: 3, [`${topic}-0`]: 0, [`${topic}-1`]: 0 })
        .orStop();
      const moved = await client.eventually(
        async () => [await replicasOf(0), await replicasOf(1), await replicasOf(2)],
        ([one, two]) => `${one} ${two}` === `${second} ${third}`,
      );
      expect('RAS-013.2', moved, 'replicas of the three partitions').equals([[second], [third], [first]]);
    };
    const withFixedFactor = async (): Promise<void> => {
      if (version < 1) return;
      const kept = await reassign([{ name: topic, partitions: [entry(2, first, second), entry(0, third)] }], {
        allowReplicationFactorChange: false,
      });
      expect('RAS-013.1', kept, 'error codes when the replication factor must stay', 'error').equals({
        [`${topic}-2`]: 38,
        [`${topic}-0`]: 0,
      });
      expect('RAS-013.2', [await untilOn(0, third), await replicasOf(2)], 'replicas after it').equals([
        [third],
        [first],
      ]);
    };
    await independently(context, withMissingPartitions, withFixedFactor);
  },
});
