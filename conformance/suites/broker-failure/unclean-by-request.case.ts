import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { createTopicByZnode, eventualStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';
import type { Tree } from '../../wire/tree.ts';

const [lost, behind] = [901, 902];

export default defineCase({
  id: 'broker-failure/unclean-by-request',
  why: 'An operator can give up the latest records to bring a partition back online when the broker that has them is gone.',
  checks: ['FAI-009'],
  needs: ['zookeeper', 'listen'],
  apis: { ElectLeaders: 1 },
  destructive: true,

  async run(context) {
    // Ask for an unclean election three times: while the leader lives, when no replica lives, and when a
    // replica outside the ISR has registered. Only the last succeeds. Both replicas are fake brokers.
    const { client, expect, topicName } = context;
    const topic = topicName();
    const leader = await FakeZkBroker.register(context, lost);
    await leader.untilReceived('UpdateMetadata', 'MEM-008');
    const other = await FakeZkBroker.open(context, behind);
    const clients = { client, zookeeper: other.zookeeper };
    await createTopicByZnode(clients, topic, [[lost, behind]]);
    const elect = async (): Promise<unknown> => await errorOfElection(client, topic, 'unclean');
    await independently(context, async () => {
      expect('FAI-009', await elect(), 'error code while the leader is live').isError('ELECTION_NOT_NEEDED');
    });

    await leader.leave();
    const before = await eventualStateZnode(clients, topic, 0, (state) => state.leader === -1);
    await independently(context, async () => {
      expect('FAI-009', await elect(), 'error code without a live replica').isError(
        'ELIGIBLE_LEADERS_NOT_AVAILABLE',
      );
    });
    await other.register(context);
    await other.untilReceived('UpdateMetadata', 'MEM-008');
    expect('FAI-009', await elect(), 'error code when a replica outside the ISR is live')
      .isError('NONE')
      .orStop();
    const after = await eventualStateZnode(clients, topic, 0, (state) => state.leader !== -1);
    expect(
      'FAI-009',
      { leader: after?.leader, isr: after?.isr, leaderEpoch: after?.leaderEpoch },
      'leader, ISR and leader epoch',
      'cluster-state',
    ).equals({ leader: behind, isr: [behind], leaderEpoch: Number(before?.leaderEpoch) + 1 });
    const leaderAndIsrRows = (): readonly Tree[] =>
      other.requests
        .filter(({ api }) => api === 'LeaderAndIsr')
        .flatMap(requestedPartitions)
        .filter((row) => row.leader === behind);
    await other.waitFor(
      promised('FAI-009', 'LeaderAndIsr at the elected replica'),
      () => leaderAndIsrRows().length > 0,
    );
    expect(
      'FAI-009',
      leaderAndIsrRows()[0]?.leaderRecoveryState,
      'leader_recovery_state in LeaderAndIsr',
    ).equals(1);
  },
});
