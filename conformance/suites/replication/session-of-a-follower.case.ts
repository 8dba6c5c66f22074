import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { createOn, FakeBroker, fakeBrokerConfig, unusedId } from '../../testkit/peers/fake-broker.ts';
import { takeOwn } from '../../testkit/peers/own-requests.ts';
import { batch } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';

/** About a minute, because a look without news takes a moment. */
const mostLooks = 3_000;
const partition = { partitionIndex: 0, highWatermark: 0n, lastStableOffset: 0n, logStartOffset: 0n };

export default defineCase({
  id: 'replication/session-of-a-follower',
  why: 'A follower with thousands of idle partitions must not name all of them twice a second.',
  checks: ['REP-016', 'REP-017'],
  controllers: 1,
  needs: ['listen'],
  config: fakeBrokerConfig,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const listener = await client.listen();
    const { id } = await FakeBroker.join(context, unusedId(context), listener);
    const topic = topicName();
    await createOn(context, topic, [id, cluster.nodes[0]!]);
    const own = [topic, await client.topicId(topic)];

    /** Answers the next Fetch, and returns what it says. */
    const answered = async (answerTo: (topic: Tree) => Tree) => {
      for (let looks = 0; looks < mostLooks; looks++) {
        const request = (await takeOwn(listener, own)).find(({ api }) => api === 'Fetch');
        if (!request) continue;
        const { sessionId, sessionEpoch, topics } = request.body;
        const listed = topics as readonly Tree[];
        await listener.answer(request, answerTo(listed[0] ?? {}));
        const offsets = listed.flatMap((topic) =>
          (topic.partitions as readonly Tree[]).map(({ fetchOffset }) => fetchOffset),
        );
        return { sessionId, sessionEpoch, offsets };
      }
      return undefined;
    };
    const whole = (sessionId: number, records: Uint8Array) => (topic: Tree) => ({
      sessionId,
      responses: [{ ...topic, partitions: [{ ...partition, records }] }],
    });
    const nothingNew = (sessionId: number) => () => ({ sessionId, responses: [] });

    await answered(whole(7, batch([{ value: 'a' }], { partitionLeaderEpoch: 0 })));
    expect('REP-016', await answered(nothingNew(7)), 'Fetch after a record').equals({
      sessionId: 7,
      sessionEpoch: 1,
      offsets: [1n],
    });
    expect('REP-016', await answered(nothingNew(7)), 'Fetch without a change').equals({
      sessionId: 7,
      sessionEpoch: 2,
      offsets: [],
    });

    await answered(() => ({ errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND }));
    const afterLoss = await answered(whole(8, new Uint8Array(0)));
    expect('REP-017', afterLoss?.offsets, 'partitions listed after error 70').equals([1n]);
    await answered(() => ({ errorCode: errorCodes.INVALID_FETCH_SESSION_EPOCH }));
    const afterWrongEpoch = await answered(whole(9, new Uint8Array(0)));
    expect('REP-017', afterWrongEpoch?.offsets, 'partitions listed after error 71').equals([1n]);
  },
});
