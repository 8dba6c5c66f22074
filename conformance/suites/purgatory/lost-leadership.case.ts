/**
 * Fetch requests wait at a leader. Another broker is elected, and later the replica is removed. Each change
 * must end the waiting requests at once, with an error that makes the consumer look for the leader.
 */
import { PREFERRED_LEADER_NOT_AVAILABLE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { errorOfElection, reorderReplicas } from '../../testkit/admin/elections.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { eventualPartition } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { longWaitMs, patienceMs, requireWaitingFetch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'purgatory/lost-leadership',
  why: 'A consumer learns from the error that it has to look for the new leader.',
  checks: ['PURG-009'],
  controllers: 1,
  apis: { Fetch: 12, ElectLeaders: 1, AlterPartitionReassignments: 0 },
  config: fakeBrokerConfig,

  async run(context) {
    const { client, cluster, expect, topicName, untestable } = context;
    const [node, topic] = [cluster.nodes[0]!, topicName()];
    const next = await joinCluster(context);
    await createOnBrokers(context, topic, [node, next.id]);
    const waiting = async (version: number, currentLeaderEpoch: number): Promise<Connection> => {
      const connection = await client.connect(node);
      const asked = { topic, id: '', partition: 0, offset: 0n, maxWaitMs: longWaitMs, currentLeaderEpoch };
      await connection.send('Fetch', version, fetchBody(version, asked));
      await requireWaitingFetch(context, connection, topic, node);
      return connection;
    };
    const expectError = async (
      connection: Connection,
      what: string,
      errors: readonly string[],
    ): Promise<void> => {
      const response = expectResponse(
        expect,
        'PURG-009',
        await connection.receive(patienceMs),
        `reply to ${what}`,
      );
      expect('PURG-009', readFetch(response).errorCode, `error code of ${what}`).isOneOfErrors(errors);
    };

    await reorderReplicas(client, topic, [next.id, node]);
    const { leader, leaderEpoch } = await eventualPartition(client, topic, (state) => state.leader >= 0);
    if (leader !== node) untestable('the preferred leader was elected too early');
    const [withEpoch, old] = [await waiting(12, leaderEpoch), await waiting(10, -1)];
    const elected = await errorOfElection(client, topic, 'preferred');
    if (elected === PREFERRED_LEADER_NOT_AVAILABLE)
      untestable('the fake follower left the ISR before the election');
    await independently(
      context,
      () => expectError(withEpoch, 'a Fetch with the former leader epoch', ['FENCED_LEADER_EPOCH']),
      () => expectError(old, 'a Fetch of version 10', ['NOT_LEADER_OR_FOLLOWER']),
    );

    const atFollower = await waiting(12, -1);
    await errorOfReassignment(client, topic, [next.id]);
    await expectError(atFollower, 'a Fetch of a removed replica', [
      'NOT_LEADER_OR_FOLLOWER',
      'UNKNOWN_TOPIC_OR_PARTITION',
    ]);
  },
});
