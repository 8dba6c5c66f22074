import { defineCase } from '../../case.ts';
import { describedState } from '../../testkit/cluster/fenced-brokers.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'membership/unregistration',
  why: 'A permanently removed broker would stay registered and block feature upgrades.',
  checks: ['REG-040', 'REG-041'],
  nodes: 3,
  needs: ['lifecycle'],
  destructive: true,
  apis: { UnregisterBroker: 0, DescribeCluster: 2 },

  async run({ client, cluster, expect, topicName }) {
    const topic = topicName();
    const [stays, brokerId] = [cluster.nodes[0]!, cluster.nodes.at(-1)!];
    await client.createTopic(topic, { replicas: [stays, brokerId] });
    await untilInSync(client, topic, [stays, brokerId]);
    await cluster.stop(brokerId, 'clean');
    const unregister = async () => (await client.call('UnregisterBroker', 0, { brokerId })).errorCode;
    const eventualState = async (wanted: string) =>
      await client.eventually(
        async () => await describedState(client, brokerId, true),
        (state) => state === wanted,
      );

    expect('REG-040.1', await unregister(), 'error code')
      .isError('NONE')
      .orStop();
    expect('REG-040.1', await eventualState('not listed'), 'the unregistered broker')
      .equals('not listed')
      .orStop();
    expect('REG-040.2', (await partitionState(client, topic)).replicas, 'replicas').equals([stays, brokerId]);
    expect('REG-041', await unregister(), 'error code of the second request').isError(
      'BROKER_ID_NOT_REGISTERED',
    );

    await cluster.start(brokerId);
    expect('REG-040.2', await eventualState('serving'), 'the broker after its next start').equals('serving');
  },
});
