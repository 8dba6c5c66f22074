import { errorText } from '../../../spec/protocol/errors.ts';
import { FENCED_LEADER_EPOCH, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { brokerThatKnows, expectLeaderHint } from '../../testkit/cluster/leader-hints.ts';
import { eventualPartition, untilInSync } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'fetch/leader-hint-for-old-epoch',
  why: 'A consumer that has missed an election learns the new leader epoch from the error.',
  checks: ['FET-037', 'FET-038'],
  nodes: 3,
  apis: { Metadata: 7, Fetch: 16, AlterPartitionReassignments: 0 },
  minEvidence: { hints: 1 },

  async run(context) {
    // Move the leadership, and fetch with the former leader epoch. FENCED_LEADER_EPOCH must come with the
    // current leader and its epoch (KIP-951).
    const { client, cluster, topicName, untestable } = context;
    const topic = topicName();
    const replicas = cluster.nodes.slice(0, 2);
    await client.createTopic(topic, { replicas });
    const before = await untilInSync(client, topic, replicas);
    const next = replicas.find((id) => id !== before.leader)!;
    await errorOfReassignment(client, topic, [next]);
    // In ZooKeeper mode the leader epoch is bumped again when the former leader leaves the ISR.
    const state = await eventualPartition(
      client,
      topic,
      (one) => one.leader === next && one.replicas.length === 1 && one.isr.length === 1,
    );
    if (state.leader !== next) untestable('the partition did not get another leader');
    const connection = await brokerThatKnows(client, next, topic, state);
    const fetchUnder = async (currentLeaderEpoch: number) =>
      await client.fetch(topic, 0, 0n, { version: 16, connection, currentLeaderEpoch });
    // The replica learns of the election a moment after the Metadata of its broker.
    await client.waitFor(
      preparation('the replica to learn of the new leader epoch'),
      async () => await fetchUnder(state.leaderEpoch),
      ({ errorCode }) => errorCode === NONE,
    );
    const { errorCode, response, partition } = await fetchUnder(before.leaderEpoch);
    if (errorCode !== FENCED_LEADER_EPOCH) untestable(`the old leader epoch got ${errorText(errorCode)}`);
    const hint = { response, partition, from: 'the new leader' };
    await expectLeaderHint(context, { given: 'FET-037', right: 'FET-038' }, hint, state);
  },
});
