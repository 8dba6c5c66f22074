import { defineCase } from '../../case.ts';
import { describedState } from '../../testkit/cluster/fenced-brokers.ts';
import { chooseRoles } from '../../testkit/cluster/held-followers.ts';
import { eventualPartition, partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'membership/unregistration',
  why: 'A permanently removed broker would stay registered and block feature upgrades.',
  checks: ['REG-040', 'REG-041', 'ELE-033'],
  nodes: 3,
  needs: ['restart'],
  destructive: true,
  apis: { UnregisterBroker: 0, DescribeCluster: 2 },

  async run(context) {
    // Stop the leader of a partition and unregister it. It disappears from DescribeCluster but keeps its
    // replica, the other replica leads, and the broker can register again when it starts.
    const { client, cluster, expect, topicName, enforces, offers } = context;
    const topic = topicName();
    const [stays, , brokerId] = await chooseRoles(context);
    await client.createTopic(topic, { replicas: [brokerId, stays] });
    await untilInSync(client, topic, [stays, brokerId]);
    // A killed broker still leads when it is unregistered.
    const isKilled = enforces('ELE-033') && offers('kill');
    await cluster.stop(brokerId, isKilled ? 'kill' : 'clean');
    const unregister = async () => (await client.call('UnregisterBroker', 0, { brokerId })).errorCode;
    const eventualState = async (wanted: string) =>
      await client.eventually(
        async () => await describedState(client, brokerId, true),
        (state) => state === wanted,
      );

    expect('REG-040.1', await unregister(), 'error code')
      .isError('NONE')
      .orStop();
    expect('REG-040.1', await eventualState('not listed'), 'the unregistered broker', 'cluster-state')
      .equals('not listed')
      .orStop();
    expect('REG-040.2', (await partitionState(client, topic)).replicas, 'replicas').equals([brokerId, stays]);
    const { leader } = await eventualPartition(client, topic, (state) => state.leader === stays, {
      onlyFor: 'ELE-033',
    });
    expect('ELE-033', leader, 'leader after the former one was unregistered', {
      consequence: 'stall',
    }).equals(stays);
    expect('REG-041', await unregister(), 'error code of the second request').isError(
      'BROKER_ID_NOT_REGISTERED',
    );

    await cluster.start(brokerId);
    expect(
      'REG-040.2',
      await eventualState('serving'),
      'the broker after its next start',
      'cluster-state',
    ).equals('serving');
  },
});
