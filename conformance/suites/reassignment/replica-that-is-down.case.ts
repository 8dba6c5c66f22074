import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { errorOfReassignment, listedReassignment } from '../../testkit/admin/reassignments.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { eventualPartition, sortedIds, untilInSync } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'reassignment/replica-that-is-down',
  why: 'It must be possible to move partitions off a broker while another one is being repaired.',
  checks: ['RAS-011', 'REP-007'],
  since: '4.3',
  nodes: 3,
  apis: { AlterPartitionReassignments: 0, ListPartitionReassignments: 0, DescribeLogDirs: 1 },
  needs: ['kill'],
  destructive: true,

  async run(context) {
    // With one broker stopped, a reassignment that keeps its replica and replaces another one ends. One that
    // lowers the number of replicas, or adds the stopped broker, stays in progress.
    const { client, cluster, expect, topicName } = context;
    const [removed, added, down] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [removed, down] });
    const [shrunk, grown] = [topicName('shrunk'), topicName('grown')];
    await client.createTopic(shrunk, { replicas: [removed, added, down] });
    await client.createTopic(grown, { replicas: [removed, added] });
    await cluster.stop(down, 'clean');
    await untilInSync(client, topic, [removed]);

    const replaceReplica = async (): Promise<void> => {
      expect('RAS-011', await errorOfReassignment(client, topic, [added, down]), 'error code')
        .isError('NONE')
        .orStop();
      const { replicas } = await eventualPartition(
        client,
        topic,
        (state) => !state.replicas.includes(removed),
      );
      expect('RAS-011', replicas, 'replicas while the one that stays is down').equals([added, down]);
      const former = await client.connect(removed);
      const isListed = async (): Promise<boolean> => {
        const { results } = await former.call('DescribeLogDirs', { topics: [{ topic, partitions: [0] }] });
        return results.some(({ topics }) => topics.some(({ partitions }) => partitions.length > 0));
      };
      expect(
        'REP-007',
        await client.eventually(isListed, (listed) => !listed),
        'whether DescribeLogDirs lists the former replica',
      ).equals(false);
    };
    const resize = async (): Promise<void> => {
      await untilInSync(client, shrunk, [removed, added]);
      for (const [name, what] of [
        [shrunk, 'to fewer replicas'],
        [grown, 'that adds the stopped broker'],
      ] as const) {
        const found = [
          await errorOfReassignment(client, name, [added, down]),
          await listedReassignment(client, name),
        ];
        expect('RAS-011', found, `error code and listed replicas of a reassignment ${what}`, [
          'error',
        ]).equals([NONE, sortedIds([removed, added, down])]);
      }
    };
    await independently(context, replaceReplica, resize);
  },
});
