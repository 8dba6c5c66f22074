import { defineCase } from '../../case.ts';
import { ZkPuppet } from '../support/zk-puppet.ts';
import { createAssigned, untilStored } from '../support/zk-topics.ts';
import { inVersion } from './response-fields.ts';

const brokerId = 901;

export default defineCase({
  id: 'protocol/fields-controlled-shutdown',
  why: 'A stopping broker tells its operator which partitions it still leads.',
  checks: ['RSP-010'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    const { client, topicName } = context;
    const topic = topicName();
    const puppet = await ZkPuppet.register(context, brokerId);
    const { zookeeper } = puppet;
    await puppet.until((requests) => requests.length > 0);
    // The other replica is on no broker, so that nobody can take over.
    await createAssigned({ client, zookeeper }, topic, [[brokerId, 999]]);
    await untilStored({ client, zookeeper }, topic, 0, () => true);
    await inVersion(context, 'RSP-010', ['ControlledShutdown', client.version('ControlledShutdown')], {
      isOnce: true,
      body: { brokerId, brokerEpoch: puppet.epoch },
      expected: { 'remainingPartitions.topicName': [topic], 'remainingPartitions.partitionIndex': [0] },
    });
  },
});
