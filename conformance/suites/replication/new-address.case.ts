import { defineCase } from '../../case.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

export default defineCase({
  id: 'replication/new-address',
  why: 'A follower that keeps its fetchers by broker id goes on connecting to a port that nobody listens on.',
  checks: ['REP-029'],
  since: '3.9',
  controllers: 1,
  needs: ['listen'],
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as a leader with two records, and registers again with another port. The real follower
    // must continue there at offset 2.
    const leader = await FakeLeader.of(context, context.topicName());
    leader.epochs = [0, 0];
    await leader.untilCopied();
    await leader.changeAddress();
    await leader.nextEpoch();
    const position = await leader.eventually();
    context.expect('REP-029', position?.fetchOffset, 'fetch offset at the new address').equals(2n);
  },
});
