import { STALE_CONTROLLER_EPOCH } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';
import { inEachVersion } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-control-requests',
  why: 'The controller marks a replica as offline or deleted by the partition that the result names.',
  checks: ['RSP-010'],
  needs: ['zookeeper'],
  until: '4.0',

  async run(context) {
    // Pose as the controller in ZooKeeper mode, and send requests that change nothing. In every version the
    // response must name the topic and partition of the request. Each body has the fields of all versions.
    const { client, topicName } = context;
    const topic = topicName();
    const { topicId } = await client.createTopic(topic, { partitions: 2 });
    const forged = await FakeZkController.open(context);
    const { node, epoch: controllerEpoch, brokerEpoch } = forged;
    const via = await client.connect(node);
    const header = { controllerId: node, controllerEpoch, brokerEpoch };

    // The state is the one that the broker has, so nothing changes.
    const [state, partitionEpoch] = await forged.stateOf(topic, 1);
    const partitionStates = [{ ...state, topicName: topic, partitionEpoch }];
    const topicStates = [{ topicName: topic, topicId, partitionStates }];
    await inEachVersion(context, 'RSP-010', 'LeaderAndIsr', {
      via,
      body: { ...header, ungroupedPartitionStates: partitionStates, topicStates },
      expected: {
        'partitionErrors.topicName': [topic],
        'partitionErrors.partitionIndex': [1],
        'partitionErrors.errorCode': [STALE_CONTROLLER_EPOCH],
        'topics.topicId': [topicId],
        'topics.partitionErrors.partitionIndex': [1],
      },
    });

    const absent = topicName('absent');
    await inEachVersion(context, 'RSP-010', 'StopReplica', {
      via,
      body: {
        ...header,
        ungroupedPartitions: [{ topicName: absent, partitionIndex: 1 }],
        topics: [{ name: absent, partitionIndexes: [1] }],
        topicStates: [{ topicName: absent, partitionStates: [{ partitionIndex: 1 }] }],
      },
      expected: { 'partitionErrors.topicName': [absent], 'partitionErrors.partitionIndex': [1] },
    });

    const stale = { partitionIndex: 1, leaderEpoch: -1, partitionEpoch };
    await inEachVersion(context, 'RSP-010', 'AlterPartition', {
      via,
      body: { brokerId: node, brokerEpoch, topics: [{ topicName: topic, topicId, partitions: [stale] }] },
      expected: {
        'topics.topicName': [topic],
        'topics.topicId': [topicId],
        'topics.partitions.partitionIndex': [1],
      },
    });
  },
});
