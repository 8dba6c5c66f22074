/**
 * A consumer and a fake follower wait at the end of a log, and a producer writes with acks=all. The follower
 * gets the record at once. The consumer and the producer get their responses when the follower confirms it,
 * or is fenced.
 */
import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { fetchBody, readFetch, readProduce } from '../../driver/client/data-requests.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import {
  longWaitMs,
  oneRecordBatch,
  patienceMs,
  requireWaitingFetch,
  sendFetch,
  sendProduce,
} from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'purgatory/replicated-records',
  why: 'An append ends the wait of a follower. Consumers and the producer wait until the high watermark rises.',
  checks: ['PURG-004', 'PURG-007'],
  since: '3.9',
  controllers: 1,
  apis: { Fetch: 15 },
  config: fakeBrokerConfig,
  axes: { follower: ['confirms', 'is fenced'] },

  async run(context) {
    const { client, cluster, expect, axis, topicName } = context;
    const [node, topic] = [cluster.nodes[0]!, topicName()];
    const follower = await joinCluster(context);
    await createOnBrokers(context, topic, [node, follower.id], undefined, { 'min.insync.replicas': '1' });
    const id = await client.topicId(topic);
    const [consumer, replica, producer] = [
      await client.connect(node),
      await client.connect(node),
      await client.connect(node),
    ];
    await sendFetch(client, consumer, { topic, maxWaitMs: longWaitMs });
    await replica.send('Fetch', 15, {
      ...fetchBody(15, { topic, id, partition: 0, offset: 0n, maxWaitMs: longWaitMs }),
      replicaState: { replicaId: follower.id, replicaEpoch: follower.epoch },
    });
    for (const connection of [consumer, replica]) await requireWaitingFetch(context, connection, topic, node);
    await sendProduce(client, producer, {
      topic,
      records: await oneRecordBatch(client),
      timeoutMs: longWaitMs,
    });
    const responseOn = async (connection: Connection, what: string) =>
      expectResponse(expect, 'PURG-004', await connection.receive(patienceMs), what);

    const copied = readFetch(await responseOn(replica, 'reply to the follower after the append'));
    expect('PURG-004', copied.batches.length, 'batches for the follower', 'records').equals(1).orStop();

    if (axis.follower === 'confirms') await fetchAsFollower(context, follower, { node, topic, offset: 1n });
    else await follower.leave();
    const read = readFetch(await responseOn(consumer, 'reply to the consumer when the record is committed'));
    expect('PURG-007.1', read.batches.length, 'batches for the consumer', 'records').equals(1);
    const written = readProduce(
      await responseOn(producer, 'reply to the producer when the record is committed'),
    );
    expect('PURG-004', written.errorCode, 'error code of Produce').isError('NONE');
  },
});
