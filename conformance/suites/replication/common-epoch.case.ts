/**
 * A follower has copied records of the epochs 0, 1 and 3 from a fake leader, which then has records of the
 * epochs 0, 2 and 4. The follower truncates step by step to the last epoch that both have.
 */
import { defineCase } from '../../case.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

export default defineCase({
  id: 'replication/common-epoch',
  why: 'After several quick elections a follower and its leader may have records of different epochs, and different records for one offset.',
  checks: ['REP-014'],
  controllers: 1,
  needs: ['listen'],
  config: fakeBrokerConfig,

  async run(context) {
    const leader = await FakeLeader.of(context, context.topicName());
    for (let epoch = 0; epoch < 3; epoch++) await leader.nextEpoch();
    leader.epochs = [0, 0, 1, 1, 3, 3];
    await leader.untilCopied();

    await leader.nextEpoch();
    leader.epochs = [0, 2, 2, 2, 4];
    await leader.untilCopied('REP-014');
    const asked = leader.positions
      .filter(({ currentLeaderEpoch }) => currentLeaderEpoch === leader.leaderEpoch)
      .map(({ fetchOffset, lastFetchedEpoch }) => [fetchOffset, lastFetchedEpoch]);
    context.expect('REP-014', asked, 'fetch offsets and last fetched epochs', 'offset').equals([
      [6n, 3], // The leader has no records of epoch 3. Its epoch 2 ends at 4.
      [4n, 1], // The follower has none of epoch 2. The leader has none of epoch 1; its epoch 0 ends at 1.
      [1n, 0],
      [5n, 4],
    ]);
  },
});
