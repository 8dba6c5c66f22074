import { NOT_ENOUGH_REPLICAS } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { produceBody, readProduce } from '../../driver/client/data-requests.ts';
import { preparation } from '../../driver/waits.ts';
import { errorOfElection, reorderReplicas } from '../../testkit/admin/elections.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { chooseRoles, holdBack, lagTimeOf } from '../../testkit/cluster/held-followers.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { type JoinedBroker, joinCluster } from '../../testkit/peers/join-cluster.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { oneRecordBatch, sendProduce } from '../../testkit/records/waiting-fetch.ts';

const waitMs = 60_000;
const shortWaitMs = 3_000;

type Event = (context: CaseContext, topic: string, follower: JoinedBroker) => Promise<unknown>;

/** What happens while the request waits for the follower, and the errors that may follow. */
const events: Readonly<Record<string, readonly [Event, readonly string[]]>> = {
  elected: [
    async ({ client, cluster }, topic, follower) => {
      await reorderReplicas(client, topic, [follower.id, cluster.nodes[0]!]);
      await errorOfElection(client, topic, 'preferred');
    },
    ['NOT_LEADER_OR_FOLLOWER'],
  ],
  reassigned: [
    async ({ client }, topic, follower) => await errorOfReassignment(client, topic, [follower.id]),
    ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION'],
  ],
  deleted: [
    async ({ client }, topic) => await client.deleteTopic(topic),
    ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION'],
  ],
  fenced: [
    async (_context, _topic, follower) => await follower.leave(),
    ['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'],
  ],
};

export default defineCase({
  id: 'isr/waiting-requests',
  why: 'A record that only the former leader has must not be acknowledged merely because the request no longer waits for a follower.',
  checks: ['ISR-024'],
  controllers: 1,
  apis: { Fetch: 15, ElectLeaders: 1, AlterPartitionReassignments: 0, DeleteTopics: 0 },
  config: fakeBrokerConfig,
  axes: { event: Object.keys(events) },

  async run(context) {
    // A Produce with acks=all waits for a fake follower that never confirms the record. Then one of the
    // `events` happens, and the request must get an error.
    const { client, cluster, expect, axis, topicName } = context;
    const [node] = cluster.nodes as [number];
    const [happen, errors] = events[String(axis.event)]!;
    const follower = await joinCluster(context);
    const topic = topicName();
    await createOnBrokers(context, topic, [node, follower.id], undefined, { 'min.insync.replicas': '2' });

    const connection = await client.connect(node);
    const version = client.version('Produce', 12);
    const timeoutMs = errors.includes('REQUEST_TIMED_OUT') ? shortWaitMs : waitMs;
    const bytes = batch(records(1, await wallClock(client)));
    await connection.send(
      'Produce',
      version,
      produceBody(version, { topic, id: '', partition: 0, records: bytes, timeoutMs }),
    );
    // The follower sees the record, and never confirms it.
    await client.waitFor(
      preparation('the record in the log of the leader'),
      async () => await fetchAsFollower(context, follower, { node, topic }),
      ({ batches }) => batches.length > 0,
    );
    await happen(context, topic, follower);

    const reply = await connection.receive(2 * waitMs);
    expect('ISR-024', reply, 'reply to Produce').isAnswer().orStop();
    if (reply.kind === 'answer')
      expect('ISR-024', readProduce(reply.body).errorCode, 'error code of Produce').isOneOfErrors(errors);
  },

  // isr/former-leader has the other events.
  fallback: {
    nodes: 3,
    needs: ['kill'],
    optionalConfig: { 'replica.lag.time.max.ms': '4000' },
    axes: { event: ['deleted', 'fenced'] },
    destructive: true,

    async run(context) {
      const { client, expect, axis, untestable } = context;
      const isDeleted = axis.event === 'deleted';
      if (isDeleted) client.version('DeleteTopics');
      const [leader, , slow] = await chooseRoles(context);
      const { topic } = await createReplicatedTopic(context, {
        count: 1,
        minInSync: context.cluster.nodes.length,
      });
      // The follower leaves the ISR before the request times out.
      const timeoutMs = 2 * (await lagTimeOf(context));
      const connection = await client.connect(leader);
      const hold = await holdBack(context, topic, [slow]);
      await sendProduce(client, connection, {
        topic,
        records: await oneRecordBatch(client),
        timeoutMs: isDeleted ? waitMs : timeoutMs,
      });
      if (isDeleted) await client.deleteTopic(topic);
      const reply = await connection.receive(waitMs + timeoutMs);
      await hold.release();
      const { errorCode } = readProduce(expectResponse(expect, 'ISR-024', reply, 'reply to Produce'));
      if (errorCode === NOT_ENOUGH_REPLICAS)
        untestable('the follower left the ISR before the record was sent');
      // The follower may leave the ISR before a deletion, too.
      expect('ISR-024', errorCode, 'error code of Produce', { api: 'Produce' }).isOneOfErrors([
        ...new Set([...events[String(axis.event)]![1], 'NOT_ENOUGH_REPLICAS_AFTER_APPEND']),
      ]);
    },
  },
});
