import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

export default defineCase({
  id: 'replication/late-answer',
  why: 'A late response from a former leader must not change the log of the follower in a later leader epoch.',
  checks: ['REP-013'],
  controllers: 1,
  needs: ['listen'],
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader of a real follower; `epochs` is its log, as the leader epoch of each
    // record. It holds back a Fetch response with a second record until the leader epoch has changed. The
    // follower must drop that response, and fetch from offset 1 again.
    const leader = await FakeLeader.of(context, context.topicName());
    leader.epochs = [0];
    await leader.untilCopied();
    leader.epochs = [0, 0];
    await leader.waitFor(preparation('the next Fetch')); // Its answer has the second record.

    await leader.nextEpoch();
    await leader.nextEpoch(); // Changes apply in order, so the follower now knows the first new epoch.
    leader.epochs = [0];
    const next = await leader.eventually();
    context.expect('REP-013', next?.fetchOffset, 'fetch offset in the new leader epoch').equals(1n);
  },
});
