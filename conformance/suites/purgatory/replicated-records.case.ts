import { defineCase } from '../../case.ts';
import { fetchBody, produceBody, readFetch, readProduce } from '../../driver/data-requests.ts';
import { createOn, FakeBroker, fakeBrokerConfig, unusedId } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { aBatch, longWaitMs, patienceMs, sendFetch } from '../../testkit/records/waiting-fetch.ts';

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
    const follower = await FakeBroker.join(context, unusedId(context));
    await createOn(context, topic, [node, follower.id], undefined, { 'min.insync.replicas': '1' });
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
    // Gives both time to start waiting; the responses must not depend on it.
    await client.sleep(100);
    const version = client.version('Produce', 12);
    const records = await aBatch(client);
    await producer.send(
      'Produce',
      version,
      produceBody(version, { topic, id, partition: 0, records, timeoutMs: longWaitMs }),
    );

    const copied = await replica.receive(patienceMs);
    expect('PURG-004', copied, 'reply to the follower after the append').isAnswer().orStop();
    if (copied.kind === 'answer')
      expect('PURG-004', readFetch(copied.body).batches.length, 'batches for the follower')
        .equals(1)
        .orStop();

    if (axis.follower === 'confirms') await fetchAsFollower(context, follower, { node, topic, offset: 1n });
    else await follower.heartbeat({ wantFence: true });
    const read = await consumer.receive(patienceMs);
    expect('PURG-004', read, 'reply to the consumer when the record is committed').isAnswer().orStop();
    if (read.kind === 'answer')
      expect('PURG-007', readFetch(read.body).batches.length, 'batches for the consumer').equals(1);
    const written = await producer.receive(patienceMs);
    expect('PURG-004', written, 'reply to the producer when the record is committed').isAnswer().orStop();
    if (written.kind === 'answer')
      expect('PURG-004', readProduce(written.body).errorCode, 'error code of Produce').isError('NONE');
  },
});
