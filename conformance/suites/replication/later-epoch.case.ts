import { defineCase } from '../../case.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

export default defineCase({
  id: 'replication/later-epoch',
  why: 'A leader can lose its leadership while it reads records for a follower, and then return those of its successor.',
  checks: ['REP-005'],
  controllers: 1,
  needs: ['listen'],
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as a leader in epoch 0 that serves two records of epoch 0 and two of epoch 1. The real
    // follower must append only the first two.
    const leader = await FakeLeader.of(context, context.topicName());
    leader.epochs = [0, 0, 1, 1];
    const next = await leader.eventually(({ fetchOffset }) => fetchOffset > 0n);
    context.expect('REP-005', next?.fetchOffset, 'next fetch offset').equals(2n);
  },
});
