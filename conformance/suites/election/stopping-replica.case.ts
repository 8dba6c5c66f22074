import { defineCase } from '../../case.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'election/stopping-replica',
  why: 'A stopping broker still fetches. If it rejoined the ISR, it could be elected just before it exits.',
  checks: ['ELE-010'],
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const leader = await FakeBroker.join(context);
    const stopping = await FakeBroker.join(context);
    const topic = topicName();
    const { leaderEpoch } = await createOnBrokers(context, topic, [leader.id, stopping.id]);
    // It leads another partition, and so may not end before all brokers know the next leader.
    await createOnBrokers(context, topicName('led'), [stopping.id, leader.id]);
    const { shouldShutDown } = await stopping.heartbeat({ wantShutDown: true });
    if (shouldShutDown) untestable('the broker may stop at once');
    await untilInSync(client, topic, [leader.id]);

    const newIsrWithEpochs = [leader, stopping].map(({ id, epoch }) => ({
      brokerId: id,
      brokerEpoch: epoch,
    }));
    // The partition has changed once, by the removal from the ISR.
    const asked = { leaderEpoch, partitionEpoch: 1, newIsrWithEpochs };
    const errorCode = await leader.alterPartition(await client.topicId(topic), asked);
    expect('ELE-010', errorCode, 'error code for an ISR with a stopping broker').isError(
      'INELIGIBLE_REPLICA',
    );
    const { isr } = await partitionState(client, topic);
    expect('ELE-010', isr, 'ISR afterwards', 'cluster-state').equals([leader.id]);
  },
});
