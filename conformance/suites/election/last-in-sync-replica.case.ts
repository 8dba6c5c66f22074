import { defineCase } from '../../case.ts';
import { disableEligibleLeaders } from '../../testkit/admin/features.ts';
import { eventualPartition } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'election/last-in-sync-replica',
  why: 'Without eligible leader replicas, only the ISR says which replica has all records.',
  checks: ['ELE-004'],
  controllers: 1,
  apis: { UpdateFeatures: 1 },
  config: fakeBrokerConfig,
  // The feature stays switched off.
  destructive: true,

  async run(context) {
    const { client, expect, topicName } = context;
    // A release without the feature refuses this, or has it switched off already.
    await disableEligibleLeaders(client);
    const [last, other] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    const topic = topicName();
    await createOnBrokers(context, topic, [other.id, last.id]);

    for (const broker of [other, last]) await broker.heartbeat({ wantFence: true });
    const { isr } = await eventualPartition(client, topic, ({ leader }) => leader === -1);
    expect('ELE-004', isr, 'ISR when all brokers are fenced', 'cluster-state').equals([last.id]);
    for (const broker of [other, last]) await broker.heartbeat();
    const { leader } = await eventualPartition(client, topic, (state) => state.leader !== -1);
    expect('ELE-004', leader, 'leader when both are back', 'cluster-state').equals(last.id);
  },
});
