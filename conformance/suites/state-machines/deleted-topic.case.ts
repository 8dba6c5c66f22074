import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { createTopicByZnode } from '../../testkit/cluster/zk-topics.ts';
import {
  acceptingAnswer,
  FakeZkBroker,
  noAnswer,
  requestedPartitions,
} from '../../testkit/peers/fake-zk-broker.ts';

const follower = 901;

export default defineCase({
  id: 'state-machines/deleted-topic',
  why: 'A broker that still has the replica would bring the old records into a new topic of this name.',
  checks: ['STM-012', 'STM-034'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // Delete a topic by writing its znode in /admin/delete_topics, while a fake follower records the requests
    // of the controller. Leader −2 announces the deletion. The znodes of the topic must stay until the
    // follower has answered the StopReplica that deletes its replica.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, follower);
    const { zookeeper } = fake;
    await createTopicByZnode({ client, zookeeper }, topic, [[node, follower]]);
    await fake.untilReceived('LeaderAndIsr', 'CTL-002');
    const settings = `/config/topics/${topic}`;
    await zookeeper.change({ create: settings, data: JSON.stringify({ version: 1, config: {} }) });
    const earlier = fake.requests.length;

    type Request = (typeof fake.requests)[number];
    const deletes = (request: Request): boolean =>
      request.api === 'StopReplica' && requestedPartitions(request)[0]?.deletePartition === true;
    fake.answerTo = (request) => (deletes(request) ? noAnswer : acceptingAnswer(request));
    await zookeeper.change({ create: `/admin/delete_topics/${topic}` });
    await fake.waitFor(promised('STM-012', 'StopReplica with delete_partition'), (requests) =>
      requests.slice(earlier).some(deletes),
    );

    const shown = fake.requests
      .slice(earlier)
      .map((request) => ({ request, partition: requestedPartitions(request)[0] }))
      .filter(({ request, partition }) => request.api === 'StopReplica' || partition?.leader === -2)
      .map(({ request, partition }) => `${request.api} ${partition?.deletePartition ?? partition?.leader}`);
    expect('STM-012', [...new Set(shown)], 'requests, and the leader or delete_partition in them').equals([
      'UpdateMetadata -2',
      'StopReplica false',
      'StopReplica true',
    ]);
    const path = `/brokers/topics/${topic}`;
    expect('STM-012', (await zookeeper.get(path)) !== undefined, 'the topic has its znode').equals(true);
    await fake.answer(fake.waiting!);
    const left = await client.eventually(
      async () => [await zookeeper.get(path), await zookeeper.get(`/admin/delete_topics/${topic}`)],
      (znodes) => znodes.every((znode) => znode === undefined),
    );
    expect('STM-012', left, 'znodes after the last replica was deleted').equals([undefined, undefined]);

    const unknown = `/admin/delete_topics/${topicName('unknown')}`;
    await zookeeper.change({ create: unknown });
    for (const rest of [settings, unknown]) {
      const znode = await client.eventually(
        async () => await zookeeper.get(rest),
        (found) => found === undefined,
      );
      expect('STM-034', znode, rest).isAbsent();
    }
  },
});
