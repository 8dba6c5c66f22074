import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

/** Log start offset and log end offset of the leader, and the next fetch offset of a follower that has four records. */
const logs = [
  [0n, 4, 4n],
  [1n, 6, 4n],
  [4n, 6, 4n],
  [0n, 3, 3n],
] as const;

export default defineCase({
  id: 'replication/out-of-range',
  why: 'A follower that removes more records than it must may be elected without them.',
  checks: ['REP-026'],
  controllers: 1,
  needs: ['listen'],
  config: fakeBrokerConfig,

  async run(context) {
    const leader = await FakeLeader.of(context, context.topicName());
    leader.epochs = [0, 0, 0, 0];
    await leader.eventually(({ fetchOffset }) => fetchOffset === 4n);
    for (const [start, end, wanted] of logs) {
      leader.epochs = new Array<number>(end).fill(0);
      leader.logStartOffset = start;
      const seen = leader.positions.length;
      await leader.answerWith({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE, records: new Uint8Array(0) });
      await leader.eventually(() => true);
      const next = leader.positions[seen];
      const what = `fetch offset and last fetched epoch when the leader has the offsets from ${start} to ${end}`;
      context
        .expect('REP-026', [next?.fetchOffset, next?.lastFetchedEpoch], what)
        .equals([wanted, 0])
        .orStop();
    }
  },
});
