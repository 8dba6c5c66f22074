import { NOT_LEADER_OR_FOLLOWER, OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

/**
 * Log start offset and log end offset of the leader, and the next fetch offset of a follower that has four
 * records.
 */
const logs = [
  [0n, 4, 4n],
  [1n, 6, 4n],
  [4n, 6, 4n],
  [0n, 3, 3n],
] as const;

export default defineCase({
  id: 'replication/out-of-range',
  why: 'A follower that truncates more records than necessary may be elected without them.',
  checks: ['REP-026'],
  controllers: 1,
  needs: ['listen'],
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader of a real follower with four records, and answers its Fetch with
    // OFFSET_OUT_OF_RANGE. The follower asks for the leader's offsets, and may truncate only if the leader's
    // log ends below its own.
    const leader = await FakeLeader.of(context, context.topicName());
    leader.epochs = [0, 0, 0, 0];
    await leader.untilCopied();
    leader.listOffsetsErrors = [NOT_LEADER_OR_FOLLOWER];
    await leader.answerWith({ errorCode: OFFSET_OUT_OF_RANGE, records: new Uint8Array(0) });
    const again = await leader.eventually();
    context
      .expect('REP-026.3', again?.fetchOffset, 'fetch offset after an error of ListOffsets')
      .equals(4n)
      .orStop();
    leader.listOffsetsErrors = [];

    for (const [start, end, wanted] of logs) {
      leader.epochs = new Array<number>(end).fill(0);
      leader.logStartOffset = start;

      await leader.answerWith({ errorCode: OFFSET_OUT_OF_RANGE, records: new Uint8Array(0) });
      const next = await leader.eventually();
      const what = `fetch offset and last fetched epoch when the leader has the offsets from ${start} to ${end}`;
      context
        .expect('REP-026', [next?.fetchOffset, next?.lastFetchedEpoch], what)
        .equals([wanted, 0])
        .orStop();
    }
  },
});
