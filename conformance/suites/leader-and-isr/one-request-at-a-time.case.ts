/**
 * A fake broker leaves a request of the controller unanswered while a second topic is created. The controller
 * must send nothing further, repeat that request when the connection is closed, and then go on in order.
 */
import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import { promised } from '../../driver/waits.ts';
import { untilLeader } from '../../testkit/cluster/replicas.ts';
import { createTopicByZnode } from '../../testkit/cluster/zk-topics.ts';
import {
  acceptingAnswer,
  closeConnection,
  FakeZkBroker,
  noAnswer,
  requestedPartitions,
} from '../../testkit/peers/fake-zk-broker.ts';
import { isApi } from '../../testkit/peers/own-requests.ts';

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

    fake.answerTo = () => noAnswer;
    await createTopicByZnode({ client, zookeeper }, first, [[node, slow]]);
    await fake.waitFor(
      promised('CTL-002', 'a request for the first topic'),
      () => fake.waiting !== undefined,
    );
    const sent = fake.requests.length;
    await createTopicByZnode({ client, zookeeper }, second, [[node, slow]]);
    await untilLeader(context, second, [node]);
    await fake.serveFor(400);
    expect('CTL-001', fake.requests.length, 'requests while the first has no response').equals(sent);

    const open = fake.waiting!;
    await fake.answer(open, closeConnection);
    const repeated = (await fake.eventually(({ length }) => length > sent))[sent];
    expect('CTL-001', repeated?.api, 'request after the connection has ended').equals(open.api);
    expect('CTL-001', repeated?.body, 'its content').equals(open.body);

    fake.answerTo = acceptingAnswer;
    if (fake.waiting) await fake.answer(fake.waiting);
    const topicsIn = (requests: readonly NodeRequest[]): string[] =>
      requests
        .slice(sent)
        .filter(isApi('LeaderAndIsr'))
        .flatMap(requestedPartitions)
        .map(({ topic }) => topic);
    const seen = await fake.eventually((requests) => topicsIn(requests).includes(second));
    expect('CTL-001', topicsIn(seen), 'topics in LeaderAndIsr').equals([first, second]);
  },
});
