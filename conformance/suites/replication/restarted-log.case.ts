import { defineCase } from '../../case.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

export default defineCase({
  id: 'replication/restarted-log',
  why: 'A follower that was offline for a long time starts at the log start offset of its leader, and may be elected at once.',
  checks: ['REP-002', 'REP-011', 'REP-015'],
  controllers: 1,
  needs: ['listen'],
  // From this version on followers answer consumers.
  apis: { Fetch: 11 },
  config: fakeBrokerConfig,

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    const leader = await FakeLeader.of(context, topic);
    leader.epochs = [0, 0];
    await leader.untilCopied();
    leader.epochs = [0, 0, 0, 0, 0, 0, 0];
    leader.logStartOffset = 5n;
    const next = await leader.eventually(({ fetchOffset }) => fetchOffset !== 2n);
    expect('REP-002', next?.fetchOffset, 'next fetch offset').equals(5n);
    expect('REP-011', next?.lastFetchedEpoch, 'last fetched epoch without records').equals(-1);

    const { logStartOffset, highWatermark } = await client.fetch(topic, 0, 5n, { maxWaitMs: 0 });
    const known = [logStartOffset, highWatermark];
    expect('REP-015', known, 'log start offset and high watermark of the follower').equals([5n, 5n]);
  },
});
