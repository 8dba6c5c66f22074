import { NONE, UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { reorderReplicas } from '../../testkit/admin/elections.ts';
import { eventualPartition, partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'election/several-partitions',
  why: 'kafka-leader-election requests elections for all partitions after a restart, and reports those that changed.',
  checks: ['ELE-027'],
  nodes: 2,
  apis: { ElectLeaders: 1, AlterPartitionReassignments: 0 },
  optionalConfig: { 'auto.leader.rebalance.enable': 'false' },
  // An election for all partitions changes the topics of other cases.
  destructive: true,

  async run({ client, cluster, expect, topicName, untestable }) {
    // In two of three topics the preferred replica is not the leader. ElectLeaders for one of them must
    // change only that one. A request for all partitions must then report only the other.
    const [first, second] = cluster.nodes as [number, number];
    const [named, unnamed, balanced] = [topicName('named'), topicName('unnamed'), topicName('balanced')];
    // `first` leads all three topics, and `second` becomes the preferred replica of two.
    for (const topic of [named, unnamed, balanced]) {
      await client.createTopic(topic, { replicas: [first, second] });
      await untilInSync(client, topic, [first, second]);
      if (topic !== balanced) await reorderReplicas(client, topic, [second, first]);
      if ((await partitionState(client, topic)).leader !== first)
        untestable('the subject elects the preferred replica by itself');
    }
    const elect = async (topicPartitions: readonly Tree[] | null): Promise<Record<string, unknown>> => {
      const answer = await client.call('ElectLeaders', {
        electionType: 0,
        topicPartitions,
        timeoutMs: 30_000,
      });
      const codes = asList(answer.replicaElectionResults).flatMap(({ topic, partitionResult }) =>
        asList(partitionResult).map(({ partitionId, errorCode }) => [`${topic}-${partitionId}`, errorCode]),
      );
      return Object.fromEntries(codes);
    };
    const leaderOf = async (topic: string): Promise<number> =>
      (await eventualPartition(client, topic, ({ leader }) => leader === second)).leader;

    const missing = topicName('missing');
    const codes = await elect([
      { topic: missing, partitions: [0] },
      { topic: named, partitions: [1, 0] },
    ]);
    expect('ELE-027.1', codes, 'error codes with a missing topic and partition', 'error').equals({
      [`${missing}-0`]: UNKNOWN_TOPIC_OR_PARTITION,
      [`${named}-1`]: UNKNOWN_TOPIC_OR_PARTITION,
      [`${named}-0`]: NONE,
    });
    expect('ELE-027.1', await leaderOf(named), 'leader of the named partition', 'cluster-state').equals(
      second,
    );
    expect(
      'ELE-027.1',
      (await partitionState(client, unnamed)).leader,
      'leader of a partition that was not named',
      'cluster-state',
    ).equals(first);

    const all = await elect(null);
    const own = [named, unnamed, balanced].map((topic) => all[`${topic}-0`] ?? 'not listed');
    expect('ELE-027.2', own, 'error codes of an election for all partitions').equals([
      'not listed',
      0,
      'not listed',
    ]);
    expect('ELE-027.2', await leaderOf(unnamed), 'leader after it', 'cluster-state').equals(second);
  },
});
