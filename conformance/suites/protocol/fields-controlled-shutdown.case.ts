import { defineCase } from '../../case.ts';
import { createTopicByZnode, untilStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import { expectFieldsInVersion } from './response-fields.ts';

const brokerId = 901;

export default defineCase({
  id: 'protocol/fields-controlled-shutdown',
  why: 'A stopping broker reports to its operator which partitions it still leads.',
  checks: ['RSP-010'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // A fake broker asks for a controlled shutdown while it leads a partition that no other broker can take
    // over. The response must name that partition.
    const { client, topicName } = context;
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, brokerId);
    const { zookeeper } = fake;
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    // The other replica is on no broker, so that nobody can take over.
    await createTopicByZnode({ client, zookeeper }, topic, [[brokerId, 999]]);
    await untilStateZnode({ client, zookeeper }, topic, 0);
    await expectFieldsInVersion(
      context,
      'RSP-010',
      ['ControlledShutdown', client.version('ControlledShutdown')],
      {
        isOnce: true,
        body: { brokerId, brokerEpoch: fake.epoch },
        expected: { 'remainingPartitions.topicName': [topic], 'remainingPartitions.partitionIndex': [0] },
      },
    );
  },
});
