import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

export default defineCase({
  id: 'replication/high-watermark-while-diverged',
  why: 'After its first truncation a follower may still have records that the leader lacks. They must not count as committed.',
  checks: ['REP-014'],
  controllers: 1,
  needs: ['listen'],
  apis: { Fetch: 11 },
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader of a real follower; `epochs` is its log, as the leader epoch of each
    // record. The follower needs two truncations to match the second log. Between them it must not adopt the
    // high watermark of the leader.
    const { client, cluster, expect, untestable } = context;
    const leader = await FakeLeader.of(context, context.topicName());
    for (let epoch = 0; epoch < 3; epoch++) await leader.nextEpoch();
    leader.epochs = [0, 1, 3];
    await leader.untilCopied();

    await leader.nextEpoch();
    leader.epochs = [0, 2, 2];
    leader.highWatermark = 3n;
    // The follower has no record of epoch 2, and keeps the one of epoch 1 until the next response.
    await leader.waitFor(
      promised('REP-014', 'a Fetch from the end of epoch 1'),
      ({ fetchOffset, lastFetchedEpoch }) => fetchOffset === 2n && lastFetchedEpoch === 1,
    );
    const connection = await client.connect(cluster.nodes[0]);
    const { errorCode, highWatermark } = await client.fetch(leader.topic, 0, 0n, {
      connection,
      maxWaitMs: 0,
    });
    if (errorCode !== NONE) untestable('the follower serves no consumers');
    const what = 'high watermark of a follower that still diverges';
    expect('REP-014.2', highWatermark, what, { key: 'high-watermark', compares: 'offset' }).equals(0n);
  },
});
