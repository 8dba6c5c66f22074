import {
  KAFKA_STORAGE_ERROR,
  NONE,
  STALE_BROKER_EPOCH,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import { createTopicByZnode } from '../../testkit/cluster/zk-topics.ts';
import { acceptingAnswer, FakeZkBroker, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';

const follower = 901;

const deletes = (request: NodeRequest): boolean =>
  request.api === 'StopReplica' && requestedPartitions(request)[0]?.deletePartition === true;

export default defineCase({
  id: 'state-machines/refused-deletion',
  why: 'A broker that could not delete its replica still has the records.',
  checks: ['STM-012', 'STM-022'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // A fake follower refuses the StopReplica that deletes its replica: for one partition, and for a whole
    // request. The topics must keep their znodes, and get no new partition. When the follower registers again
    // and agrees, the deletion ends.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const path = `/brokers/topics/${topic}`;
    const fake = await FakeZkBroker.register(context, follower);
    const { zookeeper } = fake;
    await createTopicByZnode({ client, zookeeper }, topic, [[node, follower]]);
    await fake.untilReceived('LeaderAndIsr', 'CTL-002');
    const stored = jsonOf(await zookeeper.get(path));

    fake.answerTo = (request) => acceptingAnswer(request, deletes(request) ? KAFKA_STORAGE_ERROR : NONE);
    await zookeeper.change({ create: `/admin/delete_topics/${topic}` });
    const deletion = promised('STM-012', 'StopReplica with delete_partition');
    await fake.waitFor(deletion, (requests) => requests.some(deletes));
    const whole = topicName('whole');
    fake.answerTo = (request) =>
      deletes(request) ? { errorCode: STALE_BROKER_EPOCH, partitionErrors: [] } : acceptingAnswer(request);
    await createTopicByZnode({ client, zookeeper }, whole, [[follower]]);
    await zookeeper.change({ create: `/admin/delete_topics/${whole}` });
    await fake.waitFor(deletion, (requests) =>
      requests
        .filter(deletes)
        .flatMap(requestedPartitions)
        .some((one) => one.topic === whole),
    );
    // The controller reads a response before it sends this broker the next request.
    const later = topicName('later');
    await createTopicByZnode({ client, zookeeper }, later, [[node, follower]]);
    await fake.waitFor(promised('CTL-002', 'a request for a new topic'), (requests) =>
      requests.flatMap(requestedPartitions).some((one) => one.topic === later),
    );
    expect('STM-012', (await zookeeper.get(path)) !== undefined, 'the topic has its znode after the refusal')
      .equals(true)
      .orStop();
    const isThere = (await zookeeper.get(`/brokers/topics/${whole}`)) !== undefined;
    expect('STM-012', isThere, 'a topic has its znode after the refusal of a whole request').equals(true);

    const partitions = { 0: [node, follower], 1: [node, follower] };
    await zookeeper.change({ set: path, data: JSON.stringify({ ...stored, partitions }) });
    const kept = await client.eventually(
      async () => Object.keys(jsonOf(await zookeeper.get(path)).partitions ?? {}),
      ({ length }) => length < 2,
    );
    expect('STM-022', kept, 'partitions in the znode after one was added').equals(['0']);

    fake.answerTo = (request) => acceptingAnswer(request);
    await fake.register(context);
    const left = await client.eventually(
      async () => {
        await fake.serve();
        return await zookeeper.get(path);
      },
      (znode) => znode === undefined,
    );
    expect('STM-022', left, 'znode of the topic after the broker has registered again').isAbsent();
  },
});
