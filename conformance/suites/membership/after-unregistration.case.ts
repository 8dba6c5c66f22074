import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { eventualBrokers, eventualPartition, sortedIds } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'membership/after-unregistration',
  why: 'A broker that is lost for good is unregistered before its replicas are reassigned.',
  checks: ['REG-045', 'ELE-010'],
  since: '3.9',
  controllers: 1,
  needs: ['kill'],
  apis: { UnregisterBroker: 0, ElectLeaders: 1, Metadata: 10 },
  config: { 'broker.session.timeout.ms': '9000' },
  destructive: true,

  async run(context) {
    // A partition has replicas on two fake brokers and a real one, and the fake follower is unregistered. The
    // controller must keep that broker out of the ISR, still fence the silent leader, elect the real broker,
    // and work after its own restart.
    const { client, cluster, expect, topicName, untestable } = context;
    const [node, topic] = [cluster.nodes[0]!, topicName()];
    // Neither sends further heartbeats, so their sessions expire in this order.
    const removed = await FakeBroker.join(context);
    const leader = await FakeBroker.join(context);
    const { leaderEpoch } = await createOnBrokers(context, topic, [leader.id, removed.id, node], undefined, {
      'min.insync.replicas': '1',
    });
    const topicId = await client.topicId(topic);
    if ((await leader.alterPartition(topicId, { leaderEpoch, partitionEpoch: 0 })) !== NONE)
      untestable('the leader cannot shrink the ISR');
    const { errorCode } = await client.call('UnregisterBroker', 0, { brokerId: removed.id });
    if (errorCode !== NONE) untestable('the broker cannot be unregistered (REG-040)');

    await leader.heartbeat();
    const newIsrWithEpochs = [leader, removed].map(({ id }) => ({ brokerId: id, brokerEpoch: -1n }));
    const expanded = await leader.alterPartition(topicId, {
      leaderEpoch,
      partitionEpoch: 1,
      newIsrWithEpochs,
    });
    expect('ELE-010', expanded, 'error code for an ISR with an unregistered broker').isError(
      'INELIGIBLE_REPLICA',
    );

    const listed = await eventualBrokers(client, (ids) => !ids.includes(leader.id));
    expect('REG-045', listed, 'brokers in Metadata after the sessions have expired', 'cluster-state')
      .equals(sortedIds(cluster.nodes))
      .orStop();
    await errorOfElection(client, topic, 'unclean');
    const elected = await eventualPartition(client, topic, (state) => state.leader === node);
    expect('REG-045', elected.leader, 'leader after an unclean election', 'cluster-state')
      .equals(node)
      .orStop();

    await cluster.restart(cluster.controllers[0]!, 'kill');
    await createOnBrokers(context, topicName('later'), [node], [node], {}, 'REG-045');
  },
});
