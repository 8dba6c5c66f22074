import { defineCase } from '../../case.ts';
import { untilPartition } from '../../testkit/cluster/replicas.ts';
import { createAssigned } from '../../testkit/cluster/zk-topics.ts';
import {
  FakeZkBroker,
  goodAnswer,
  hangUp,
  partitionsOf,
  silence,
} from '../../testkit/peers/fake-zk-broker.ts';

const slow = 901;

export default defineCase({
  id: 'leader-and-isr/one-request-at-a-time',
  why: 'A request that overtakes another, or is lost, would leave the broker with an old state.',
  checks: ['CTL-001'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const [first, second] = [topicName('first'), topicName('second')];
    const fake = await FakeZkBroker.register(context, slow);
    const { zookeeper } = fake;
    await fake.untilReceived('UpdateMetadata', 'MEM-008');

    fake.answerTo = () => silence;
    await createAssigned({ client, zookeeper }, first, [[node, slow]]);
    await fake.eventually(() => fake.waiting !== undefined);
    const sent = fake.requests.length;
    await createAssigned({ client, zookeeper }, second, [[node, slow]]);
    await untilPartition(client, second, ({ leader }) => leader === node);
    await fake.serveFor(400);
    expect('CTL-001', fake.requests.length, 'requests while the first has no answer').equals(sent);

    const open = fake.waiting!;
    await fake.answer(open, hangUp);
    await fake.eventually(({ length }) => length > sent);
    const repeated = fake.requests[sent];
    expect('CTL-001', repeated?.api, 'request after the connection has ended').equals(open.api);
    expect('CTL-001', repeated?.body, 'its content').equals(open.body);

    fake.answerTo = goodAnswer;
    if (fake.waiting) await fake.answer(fake.waiting);
    const topics = (): string[] =>
      fake.requests
        .slice(sent)
        .filter(({ api }) => api === 'LeaderAndIsr')
        .flatMap((request) => partitionsOf(request).map(({ topic }) => String(topic)));
    await fake.eventually(() => topics().includes(second));
    expect('CTL-001', topics(), 'topics in LeaderAndIsr').equals([first, second]);
  },
});
