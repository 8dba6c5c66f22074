import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fetchBody, listOffsetsBody, readFetch, readListOffset } from '../../driver/client/data-requests.ts';
import {
  chooseRoles,
  followerFetchMs,
  whilePaused,
  withPausedFollower,
} from '../../testkit/cluster/held-followers.ts';
import { requireFollowerReads } from '../../testkit/cluster/replica-reads.ts';
import { partitionState, readUpTo, recordValues } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic, storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import {
  longWaitMs,
  patienceMs,
  requireWaitingFetch,
  sendFetch,
} from '../../testkit/records/waiting-fetch.ts';

/** The replica ids with which a consumer and a debugging tool send their requests. */
const [consumerId, debuggerId] = [-1, -2];

export default defineCase({
  id: 'replication/requests-to-a-follower',
  why: 'A follower serves committed records to consumers, and decides nothing else for the partition.',
  checks: ['FET-033', 'ISR-026', 'LOF-020', 'FET-043'],
  since: '3.9',
  controllers: 1,
  needs: ['listen'],
  apis: { Fetch: 12, ListOffsets: 7, OffsetForLeaderEpoch: 3, DeleteRecords: 0 },
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader of a real follower with three records, and commits two. The follower gives
    // a waiting consumer these two, and refuses the requests that only a leader answers. A debugging tool
    // gets its offsets all the same.
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    const leader = await FakeLeader.of(context, topic);
    leader.epochs = [0, 0, 0];
    await leader.untilCopied();
    const connection = await client.connect(cluster.nodes[0]!);
    await requireFollowerReads(client, connection, topic);
    await sendFetch(client, connection, { topic, maxWaitMs: longWaitMs });
    await requireWaitingFetch(context, connection, topic, cluster.nodes[0]);
    await leader.answerWith({ highWatermark: 2n });
    const reply = await connection.receive(patienceMs);
    expect('FET-043', reply, 'reply to a consumer when the high watermark rises').isAnswer().orStop();
    if (reply.kind === 'answer') {
      const { errorCode, batches } = readFetch(reply.body);
      if (errorCode === NONE)
        expect('FET-043', batches.length, 'batches that end the wait', 'records').atLeast(1);
      expect('FET-033', batches.length, 'batches for the consumer', 'records').equals(2);
    }

    const listed = async (replicaId: number, timestamp: bigint) => {
      const body = { ...listOffsetsBody(7, { topic, partition: 0, timestamp }), replicaId };
      return readListOffset(await connection.call('ListOffsets', 7, body), 7);
    };
    const deleted = await connection.call('DeleteRecords', {
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset: 1n }] }],
      timeoutMs: 100,
    });
    const epochEnd = await connection.call('OffsetForLeaderEpoch', 3, {
      replicaId: consumerId,
      topics: [{ topic, partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }] }],
    });
    const fetch = fetchBody(12, { topic, id: '', partition: 0, offset: 0n, maxWaitMs: 0 });
    const replicaId = (await partitionState(client, topic)).leader;
    const codes = {
      'ListOffsets for the end': (await listed(consumerId, offsetSpec.latest)).errorCode,
      'ListOffsets for the start': (await listed(consumerId, offsetSpec.earliest)).errorCode,
      OffsetForLeaderEpoch: epochEnd.topics[0]?.partitions[0]?.errorCode,
      DeleteRecords: deleted.topics[0]?.partitions[0]?.errorCode,
      'the Fetch of a replica': readFetch(await connection.call('Fetch', 12, { ...fetch, replicaId }))
        .errorCode,
    };
    for (const [what, code] of Object.entries(codes))
      expect('ISR-026', code, `error code of ${what}`).isError('NOT_LEADER_OR_FOLLOWER');
    const { logStartOffset } = readFetch(await connection.call('Fetch', 12, fetch));
    expect('ISR-026.1', logStartOffset, 'log start offset after DeleteRecords').equals(0n);

    await context.eachExample(
      [
        [offsetSpec.latest, 3n],
        [offsetSpec.earliest, 0n],
      ] as const,
      async ([timestamp, wanted]) => {
        const { errorCode, offset } = await listed(debuggerId, timestamp);
        expect('LOF-020', [errorCode, offset], `error code and offset for timestamp ${timestamp}`, [
          'error',
        ]).equals([NONE, wanted]);
      },
    );
  },

  // With real brokers only, this checks just the consumer. The case isr/not-the-leader has the requests that
  // a follower refuses.
  fallback: {
    ...withPausedFollower,
    checks: ['FET-033', 'FET-043'],
    apis: { Fetch: 11 },

    async run(context) {
      const { client, expect } = context;
      const [, follower, paused] = await chooseRoles(context);
      const { topic } = await createReplicatedTopic(context, { count: 1 });
      const connection = await client.connect(follower);
      await requireFollowerReads(client, connection, topic);
      await readUpTo(client, topic, 1n, { connection });
      const early = await whilePaused(context, paused, topic, async () => {
        await storeAtLeader(client, topic, 1, 'b');
        const answer = await client.fetch(topic, 0, 1n, { connection, maxWaitMs: followerFetchMs });
        await sendFetch(client, connection, { topic, offset: 1n, maxWaitMs: longWaitMs });
        return answer;
      });
      expect(
        'FET-033',
        recordValues(early.batches),
        'uncommitted records for the consumer',
        'records',
      ).equals([]);
      const reply = await connection.receive(patienceMs);
      const { errorCode, batches } = readFetch(
        expectResponse(expect, 'FET-043', reply, 'reply to a consumer when the high watermark rises'),
      );
      expect('FET-033', [errorCode, recordValues(batches)], 'error code and committed records', [
        'error',
      ]).equals([NONE, ['b0']]);
    },
  },
});
