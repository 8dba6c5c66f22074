import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { fetchBody, readFetch, readProduce } from '../../driver/client/data-requests.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { chooseRoles, followerFetchMs, requireInSync } from '../../testkit/cluster/held-followers.ts';
import { untilInSync, untilLeader, untilLogStart } from '../../testkit/cluster/replicas.ts';
import { responseIfAny } from '../../testkit/records/replies.ts';
import {
  oneRecordBatch,
  patienceMs,
  requireWaitingFetch,
  sendProduce,
} from '../../testkit/records/waiting-fetch.ts';

/** Longer than the case, so that only the loss of the leadership ends the wait. */
const endlessMs = 600_000;
const notLeaderErrors = ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION'];

/**
 * Leaves a Fetch waiting behind the first record. Returns the error that it must get from a former leader.
 */
async function leaveFetch(
  { client }: CaseContext,
  connection: Connection,
  topic: string,
  leaderEpoch: number,
): Promise<string> {
  const version = client.version('Fetch', 12);
  const currentLeaderEpoch = version >= 9 ? leaderEpoch : -1;
  // From version 11 on a follower may serve a Fetch that names no leader epoch.
  const sent = currentLeaderEpoch >= 0 ? version : client.version('Fetch', 10);
  const asked = { topic, id: '', partition: 0, offset: 1n, maxWaitMs: endlessMs, currentLeaderEpoch };
  await connection.send('Fetch', sent, fetchBody(sent, asked));
  return currentLeaderEpoch >= 0 ? 'FENCED_LEADER_EPOCH' : 'NOT_LEADER_OR_FOLLOWER';
}

/** Leaves a DeleteRecords for the first record waiting, and returns its connection. */
async function leaveDeletion(
  { client }: CaseContext,
  leader: number,
  topic: string,
  timeoutMs: number,
): Promise<Connection> {
  const connection = await client.connect(leader);
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: 1n }] }];
  await connection.send('DeleteRecords', client.version('DeleteRecords'), { topics, timeoutMs });
  await untilLogStart(client, topic, 1n);
  return connection;
}

export default defineCase({
  id: 'isr/paused-leader',
  why: 'A leader that was replaced during a long pause still has waiting requests. They must neither succeed nor hang.',
  checks: ['ISR-024', 'PURG-009', 'DRC-010'],
  nodes: 3,
  needs: ['pause'],
  destructive: true,

  async run(context) {
    // A Fetch, a Produce and a DeleteRecords wait at the leader while its follower is paused. Then the leader
    // is paused instead, and the follower is elected. When the former leader resumes, all three requests must
    // get an error.
    const { client, cluster, expect, topicName, canCheck, untestable } = context;
    const [, leader, follower] = await chooseRoles(context);
    // The Fetch has a topic of its own, because a truncation or a copied record would end its wait too.
    const [topic, idle] = [topicName(), topicName('idle')];
    for (const name of [topic, idle]) {
      await client.createTopic(name, { replicas: [leader, follower] });
      await client.store(name, 0, await oneRecordBatch(client));
    }
    await untilInSync(client, topic, [leader, follower]);
    const { leaderEpoch } = await untilInSync(client, idle, [leader, follower]);
    const [fetch, produce] = [await client.connect(leader), await client.connect(leader)];
    const errorOfFetch = await leaveFetch(context, fetch, idle, leaderEpoch);
    // A DeleteRecords may also end by its timeout, so the case has to wait for that.
    const deletionTimeoutMs = cluster.waits.failoverMs ?? thresholds.failoverMs;

    await cluster.pause(follower);
    await client.sleep(followerFetchMs);
    await sendProduce(client, produce, {
      topic,
      records: await oneRecordBatch(client),
      timeoutMs: endlessMs,
    });
    await requireWaitingFetch(context, fetch, idle, leader);
    const deletion =
      canCheck({ DeleteRecords: 0 }, 'DRC-010') &&
      (await leaveDeletion(context, leader, topic, deletionTimeoutMs));

    await cluster.pause(leader);
    await cluster.resume(follower);
    for (const name of [topic, idle]) await requireInSync(context, name, [follower]);
    for (const name of [topic, idle]) await untilLeader(context, name, [follower], 'ELE-033');
    const { baseOffset } = await client.store(topic, 0, await oneRecordBatch(client), { acks: 1 });
    await cluster.resume(leader);
    if (baseOffset > 1n) untestable('the next leader has a record that was written while it was paused');

    const produced = responseIfAny(expect, 'ISR-024', await produce.receive(patienceMs), 'reply to Produce');
    if (produced)
      expect('ISR-024', readProduce(produced).errorCode, 'error code of Produce').isOneOfErrors(
        notLeaderErrors,
      );

    const fetched = responseIfAny(expect, 'PURG-009', await fetch.receive(patienceMs), 'reply to Fetch');
    if (fetched)
      expect('PURG-009.1', readFetch(fetched).errorCode, 'error code of Fetch').isError(errorOfFetch);

    if (!deletion) return;
    const reply = await deletion.receive(deletionTimeoutMs + patienceMs);
    const deleted = responseIfAny<'DeleteRecords'>(expect, 'DRC-010', reply, 'reply to DeleteRecords');
    if (deleted)
      expect(
        'DRC-010',
        onlyPartition(deleted.topics)?.errorCode,
        'error code of DeleteRecords',
      ).isOneOfErrors([...notLeaderErrors, 'REQUEST_TIMED_OUT']);
  },
});
