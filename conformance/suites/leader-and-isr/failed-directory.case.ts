import { KAFKA_STORAGE_ERROR, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { createTopicByZnode, eventualStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { acceptingAnswer, FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';

const failing = 901;

export default defineCase({
  id: 'leader-and-isr/failed-directory',
  why: 'A broker with a failed log directory keeps its session, so only its response makes the controller move its partitions.',
  checks: ['CTL-004'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // A fake broker leads a new partition, and answers LeaderAndIsr with KAFKA_STORAGE_ERROR. The controller
    // must elect the other replica.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, failing);
    const { zookeeper } = fake;
    fake.answerTo = (request) =>
      acceptingAnswer(request, request.api === 'LeaderAndIsr' ? KAFKA_STORAGE_ERROR : NONE);
    await createTopicByZnode({ client, zookeeper }, topic, [[failing, node]]);
    const first = await eventualStateZnode({ client, zookeeper }, topic, 0, () => true);
    expect('CTL-004', first?.leader, 'first leader', 'cluster-state').equals(failing);
    await fake.untilReceived('LeaderAndIsr', 'CTL-002');
    const after = await eventualStateZnode(
      { client, zookeeper },
      topic,
      0,
      ({ leader }) => leader !== failing,
    );
    expect('CTL-004', after?.leader, 'leader after KAFKA_STORAGE_ERROR', 'cluster-state').equals(node);
  },
});
