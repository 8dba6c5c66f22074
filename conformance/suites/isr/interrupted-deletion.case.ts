import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { errorOfElection, reorderReplicas } from '../../testkit/admin/elections.ts';
import { electingApis } from '../../testkit/admin/move-leader.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { chooseRoles, whilePaused, withPausedFollower } from '../../testkit/cluster/held-followers.ts';
import { partitionState, untilLeader, untilLogStart } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic, storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import { expectResponse } from '../../testkit/records/replies.ts';

const axes = { event: ['elected', 'reassigned'] };

/** Makes `next` the leader while a DeleteRecords waits, and returns the connection of that request. */
async function interruptDeletion(
  { client, axis }: CaseContext,
  topic: string,
  leader: number,
  next: number,
): Promise<Connection> {
  const connection = await client.connect(leader);
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: 1n }] }];
  await connection.send('DeleteRecords', client.version('DeleteRecords'), { topics, timeoutMs: 3_000 });
  await untilLogStart(client, topic, 1n);
  const rest = (await partitionState(client, topic)).replicas.filter((id) => id !== leader && id !== next);
  if (axis.event === 'elected') {
    await reorderReplicas(client, topic, [next, leader, ...rest]);
    await errorOfElection(client, topic, 'preferred');
  } else await errorOfReassignment(client, topic, [next, ...rest]);
  return connection;
}

async function expectRefused({ expect }: CaseContext, connection: Connection): Promise<void> {
  const reply = await connection.receive(60_000);
  const { topics } = expectResponse<'DeleteRecords'>(expect, 'DRC-010', reply, 'reply to DeleteRecords');
  expect('DRC-010', onlyPartition(topics)?.errorCode, 'error code').isOneOfErrors([
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'REQUEST_TIMED_OUT',
  ]);
}

export default defineCase({
  id: 'isr/interrupted-deletion',
  why: 'Records that only the former leader has deleted are served by the next one.',
  checks: ['DRC-010'],
  controllers: 1,
  apis: { Fetch: 15, DeleteRecords: 0, ElectLeaders: 1, AlterPartitionReassignments: 0 },
  config: fakeBrokerConfig,
  axes,

  async run(context) {
    // DeleteRecords waits for a fake follower that keeps its log start offset at 0. That follower then
    // becomes the leader, so the request must not succeed.
    const { client, cluster, topicName } = context;
    const [node, topic] = [cluster.nodes[0]!, topicName()];
    const follower = await joinCluster(context);
    await createOnBrokers(context, topic, [node, follower.id]);
    await storeAtLeader(client, topic, 2);
    await fetchAsFollower(context, follower, { node, topic, offset: 2n, logStartOffset: 0n });
    await expectRefused(context, await interruptDeletion(context, topic, node, follower.id));
  },

  fallback: {
    ...withPausedFollower,
    apis: { ...electingApis, Fetch: 5, DeleteRecords: 0 },
    axes,

    async run(context) {
      const [leader, next, paused] = await chooseRoles(context);
      const { topic } = await createReplicatedTopic(context, { count: 2 });
      const waiting = await whilePaused(context, paused, topic, async () => {
        const connection = await interruptDeletion(context, topic, leader, next);
        await untilLeader(context, topic, [next]);
        return connection;
      });
      await expectRefused(context, waiting);
    },
  },
});
