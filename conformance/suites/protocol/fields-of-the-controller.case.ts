import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { ControllerConnection } from '../../testkit/cluster/controllers.ts';
import {
  createOnBrokers,
  FakeBroker,
  fakeBrokerConfig,
  unusedBrokerId,
} from '../../testkit/peers/fake-broker.ts';
import { describeQuorumBody, expectControllerAnswer } from './controller-questions.ts';
import { expectFields } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-of-the-controller',
  why: 'A broker relies on the responses of the controller to start serving and to update the state of its partitions.',
  checks: ['RSP-010', 'RSP-013', 'RSP-014'],
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    // A fake broker that leads a partition sends a heartbeat and shrinks the ISR. The controller's responses
    // must say that it has caught up, name the partition, and show it as recovered.
    const { client, cluster, topicName } = context;
    const leader = await FakeBroker.join(context, unusedBrokerId(context));
    const topic = topicName();
    const { leaderEpoch } = await createOnBrokers(context, topic, [leader.id, cluster.nodes[0]!]);
    const topicId = await client.topicId(topic);
    const controller = await ControllerConnection.open(context, cluster.controllers[0]!);
    await expectControllerAnswer(context, 'RSP-010', [controller, 'DescribeQuorum'], {
      body: describeQuorumBody,
      expected: { errorCode: [NONE] },
    });
    const heartbeat = ['BrokerHeartbeat', controller.version('BrokerHeartbeat')] as const;
    expectFields(context, 'RSP-014', heartbeat, await leader.heartbeat(), {
      errorCode: [NONE],
      isCaughtUp: [true],
    });
    const change = {
      partitionIndex: 0,
      leaderEpoch,
      partitionEpoch: 0,
      newIsr: [leader.id],
      newIsrWithEpochs: [{ brokerId: leader.id, brokerEpoch: leader.epoch }],
    };
    const answer = await expectControllerAnswer(context, 'RSP-010', [controller, 'AlterPartition'], {
      isOnce: true,
      body: { brokerId: leader.id, brokerEpoch: leader.epoch, topics: [{ topicId, partitions: [change] }] },
      expected: { 'topics.topicId': [topicId], 'topics.partitions.partitionIndex': [0] },
    });
    expectFields(context, 'RSP-013', ['AlterPartition', controller.version('AlterPartition')], answer, {
      'topics.partitions.leaderRecoveryState': [0],
    });
  },
});
