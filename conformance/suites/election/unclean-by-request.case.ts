import { defineCase } from '../../case.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { eventualPartition } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'election/unclean-by-request',
  why: 'An operator can give up the latest records to bring a partition back online when the broker that has them is gone.',
  checks: ['ELE-026', 'ELE-014'],
  controllers: 1,
  apis: { ElectLeaders: 1 },
  config: fakeBrokerConfig,

  async run(context) {
    // Both fake brokers are fenced, and the one outside the ISR returns. An unclean ElectLeaders must elect
    // it. It then reports its recovery with AlterPartition, where leaderRecoveryState 1 means RECOVERING.
    const { client, expect, topicName } = context;
    const [leader, behind] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    const topic = topicName();
    await createOnBrokers(context, topic, [leader.id, behind.id], undefined, { 'min.insync.replicas': '1' });
    const topicId = await client.topicId(topic);
    for (const broker of [behind, leader]) await broker.heartbeat({ wantFence: true });
    const { leaderEpoch } = await eventualPartition(client, topic, (state) => state.leader === -1);
    const unfence = async (broker: FakeBroker): Promise<unknown> => await broker.untilUnfenced();
    const elect = async (): Promise<unknown> => await errorOfElection(client, topic, 'unclean');

    expect('ELE-026', await elect(), 'error code while all brokers are fenced').isError(
      'ELIGIBLE_LEADERS_NOT_AVAILABLE',
    );
    await unfence(behind);
    expect('ELE-026', await elect(), 'error code when a replica outside the ISR is online')
      .isError('NONE')
      .orStop();
    const elected = await eventualPartition(client, topic, (state) => state.leader !== -1);
    expect(
      'ELE-026',
      { leader: elected.leader, leaderEpoch: elected.leaderEpoch, isr: elected.isr },
      'leader, leader epoch and ISR',
      'cluster-state',
    ).equals({ leader: behind.id, leaderEpoch: leaderEpoch + 1, isr: [behind.id] });

    await unfence(leader);
    // The partition epoch is 3 by now: two brokers were fenced, and one leader was elected.
    const alter = async (partitionEpoch: number, changes: Tree): Promise<number> =>
      await behind.alterPartition(topicId, { leaderEpoch: elected.leaderEpoch, partitionEpoch, ...changes });
    const newIsrWithEpochs = [behind, leader].map(({ id, epoch }) => ({ brokerId: id, brokerEpoch: epoch }));
    expect(
      'ELE-014',
      await alter(3, { leaderRecoveryState: 1, newIsrWithEpochs }),
      'error code for a recovery with two replicas',
    ).isError('INVALID_REQUEST');
    expect(
      'ELE-026',
      await alter(3, { leaderRecoveryState: 1 }),
      'error code while the leader recovers',
    ).isError('NONE');
    expect('ELE-026', await alter(3, {}), 'error code when it has recovered').isError('NONE');
    expect(
      'ELE-014',
      await alter(4, { leaderRecoveryState: 1 }),
      'error code for a recovery after that',
    ).isError('INVALID_REQUEST');
  },
});
