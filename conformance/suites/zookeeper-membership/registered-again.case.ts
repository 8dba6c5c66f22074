import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import { createTopicByZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';

const restarted = 901;

export default defineCase({
  id: 'zookeeper-membership/registered-again',
  why: 'A broker can restart before the controller reads /brokers/ids. It has lost its state, although its id was always listed.',
  checks: ['MEM-009'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // A fake broker replaces its registration, as after a quick restart. The controller must send it
    // UpdateMetadata and LeaderAndIsr again, with the new broker epoch.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.open(context, restarted);
    const { zookeeper } = fake;
    await createTopicByZnode({ client, zookeeper }, topic, [[node, restarted]]);
    await fake.register(context);
    await fake.untilReceived('LeaderAndIsr', 'MEM-008');
    const earlier = fake.requests.length;

    await fake.register(context);
    const isNew = ({ body }: NodeRequest): boolean => body.brokerEpoch === fake.epoch;
    const seen = await fake.eventually((requests) =>
      requests.some((request) => request.api === 'LeaderAndIsr' && isNew(request)),
    );
    const later = seen.slice(earlier).filter(isNew);
    expect('MEM-009', later[0]?.api, 'first request with the new broker epoch')
      .equals('UpdateMetadata')
      .orStop();
    const topics = later.map((request) => requestedPartitions(request).map((partition) => partition.topic));
    expect('MEM-009', topics[0], 'topics in it').equals([topic]);
    const leaderAndIsr = later.findIndex(({ api }) => api === 'LeaderAndIsr');
    expect('MEM-009', topics[leaderAndIsr], 'topics in LeaderAndIsr').equals([topic]);
  },
});
