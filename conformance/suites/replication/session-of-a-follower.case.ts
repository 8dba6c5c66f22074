import {
  FETCH_SESSION_ID_NOT_FOUND,
  INVALID_FETCH_SESSION_EPOCH,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { FetchRequest, FetchResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import type { Incoming } from '../../testkit/peers/own-requests.ts';
import { isApi, takeRequestsAbout, whileServing } from '../../testkit/peers/own-requests.ts';
import { batch } from '../../testkit/records/batches.ts';
import type { Draft } from '../../wire/messages.ts';

const partition = { partitionIndex: 0, highWatermark: 0n, lastStableOffset: 0n, logStartOffset: 0n };

export default defineCase({
  id: 'replication/session-of-a-follower',
  why: 'A follower with thousands of idle partitions must not list all of them twice a second.',
  checks: ['REP-016', 'REP-017'],
  controllers: 1,
  needs: ['listen'],
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader, and gives a real follower the fetch session 7. The follower must list its
    // partition only when its offset has changed, and again after each error that ends the session.
    const { client, cluster, expect, topicName } = context;
    const listener = await client.listen();
    const { id } = await joinCluster(context, { listener });
    const topic = topicName();
    await createOnBrokers(context, topic, [id, cluster.nodes[0]!]);
    const own = [topic, await client.topicId(topic)];

    /** Answers the next Fetch, and returns its session and its fetch offsets. */
    const answered = async (answerTo: (topic: Partial<FetchRequest.FetchTopic>) => Draft<FetchResponse>) => {
      let request: Incoming<'Fetch'> | undefined;
      const receive = async () => {
        request = (await takeRequestsAbout(listener, own)).find(isApi('Fetch'));
      };
      const fetch = await client.waitFor(
        promised('REP-017', 'the next Fetch'),
        async () => request,
        Boolean,
        whileServing(receive),
      );
      const { sessionId, sessionEpoch, topics } = fetch.body;
      await listener.answer(fetch, answerTo(topics[0] ?? {}));
      const offsets = topics.flatMap(({ partitions }) => partitions.map(({ fetchOffset }) => fetchOffset));
      return { sessionId, sessionEpoch, offsets };
    };
    const withRecords =
      (sessionId: number, records: Uint8Array) => (topic: Partial<FetchRequest.FetchTopic>) => ({
        sessionId,
        responses: [{ ...topic, partitions: [{ ...partition, records }] }],
      });
    const nothingNew = (sessionId: number) => () => ({ sessionId, responses: [] });

    await answered(withRecords(7, batch([{ value: 'a' }], { partitionLeaderEpoch: 0 })));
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

    await answered(() => ({ errorCode: FETCH_SESSION_ID_NOT_FOUND }));
    const afterLoss = await answered(withRecords(8, new Uint8Array(0)));
    expect('REP-017', afterLoss.offsets, 'partitions listed after FETCH_SESSION_ID_NOT_FOUND').equals([1n]);
    await answered(() => ({ errorCode: INVALID_FETCH_SESSION_EPOCH }));
    const afterWrongEpoch = await answered(withRecords(9, new Uint8Array(0)));
    expect('REP-017', afterWrongEpoch.offsets, 'partitions listed after INVALID_FETCH_SESSION_EPOCH').equals([
      1n,
    ]);
  },
});
