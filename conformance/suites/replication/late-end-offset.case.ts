import { OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

export default defineCase({
  id: 'replication/late-end-offset',
  why: 'The log end offset that a follower has requested in an earlier leader epoch must not truncate its log.',
  checks: ['REP-013'],
  controllers: 1,
  needs: ['listen'],
  // A follower of Apache Kafka applies no new leader epoch until its ListOffsets is answered or times out.
  config: { ...fakeBrokerConfig, 'replica.socket.timeout.ms': '3000', 'request.timeout.ms': '3000' },

  async run(context) {
    // The case acts as the leader of a real follower with two records. OFFSET_OUT_OF_RANGE makes the follower
    // ask for the log end offset, and the response is held back until the leader epoch has changed. The
    // follower must not truncate to that outdated offset.
    const leader = await FakeLeader.of(context, context.topicName());
    leader.epochs = [0, 0];
    await leader.untilCopied();
    leader.epochs = [0];
    await leader.answerWith({ errorCode: OFFSET_OUT_OF_RANGE, records: new Uint8Array(0) });
    await leader.untilListOffsets(); // Its answer has the log end offset 1.

    leader.epochs = [0, 0];
    await leader.nextEpoch();
    await leader.nextEpoch(); // Changes apply in order, so the follower now knows the first new epoch.
    const next = await leader.eventually(
      ({ currentLeaderEpoch }) => currentLeaderEpoch === leader.leaderEpoch,
    );
    context.expect('REP-013', next?.fetchOffset, 'fetch offset in the new leader epoch').equals(2n);
  },
});
