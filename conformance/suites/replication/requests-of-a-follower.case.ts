import { defineCase } from '../../case.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

export default defineCase({
  id: 'replication/requests-of-a-follower',
  why: 'The leader uses the epochs in a Fetch to detect whether the follower has diverged, and whether it knows the current leader.',
  checks: ['REP-011'],
  controllers: 1,
  needs: ['listen'],
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader, and checks the offset and the two epochs that a real follower sends: with
    // an empty log, after two records of epoch 0, and in the next leader epoch.
    const { expect, topicName } = context;
    const leader = await FakeLeader.of(context, topicName());
    const first = await leader.eventually();
    expect('REP-011', first, 'Fetch without records', 'offset').equals({
      fetchOffset: 0n,
      lastFetchedEpoch: -1,
      currentLeaderEpoch: 0,
    });
    leader.epochs = [0, 0];
    const second = await leader.eventually(({ fetchOffset }) => fetchOffset > 0n);
    expect('REP-011', second, 'Fetch after two records').equals({
      fetchOffset: 2n,
      lastFetchedEpoch: 0,
      currentLeaderEpoch: 0,
    });
    await leader.nextEpoch();
    const third = await leader.eventually(({ currentLeaderEpoch }) => currentLeaderEpoch !== 0);
    expect('REP-011', third, 'Fetch in the next leader epoch').equals({
      fetchOffset: 2n,
      lastFetchedEpoch: 0,
      currentLeaderEpoch: 1,
    });
  },
});
