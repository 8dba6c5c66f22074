import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { FetchResult } from '../../driver/client/client.ts';
import { preparation } from '../../driver/waits.ts';
import { chooseRoles, whilePaused, withPausedFollower } from '../../testkit/cluster/held-followers.ts';
import { recordValues } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

const rounds = 60;
/** The follower confirms this many records less than the leader has. */
const behind = 5n;

export default defineCase({
  id: 'isr/read-while-appending',
  why: 'A consumer that reads while records are appended must not get one that an election can still remove.',
  checks: ['FET-003', 'ISR-004'],
  controllers: 1,
  // The fake follower is never caught up, and must stay in the ISR.
  config: { ...fakeBrokerConfig, 'replica.lag.time.max.ms': '600000' },
  minEvidence: { readBelowTheEnd: rounds / 2 },

  async run(context) {
    // Append, read and let a fake follower fetch, all at once and many times. The follower stays a few
    // records behind, and neither the consumer nor the high watermark may pass it.
    const { client, cluster, expect, evidence, topicName } = context;
    const [node] = cluster.nodes as [number];
    const follower = await joinCluster(context);
    const topic = topicName();
    await createOnBrokers(context, topic, [node, follower.id]);
    const now = await wallClock(client);
    const [writer, reader] = [await client.connect(node), await client.connect(node)];

    await client.waitFor(
      preparation('a leader that serves the reader'),
      async () => await client.fetch(topic, 0, 0n, { maxWaitMs: 0, connection: reader }),
      ({ errorCode }) => errorCode === NONE,
    );

    for (let round = 1n; round <= rounds; round++) {
      const offset = round > behind ? round - behind : 0n;
      const [, read] = await Promise.all([
        client.produce(topic, 0, batch(records(1, now)), { acks: 1, connection: writer }),
        client.fetch(topic, 0, 0n, { maxWaitMs: 0, connection: reader }),
        fetchAsFollower(context, follower, { node, topic, offset }),
      ]);
      const last = read.batches.at(-1);
      const end = last === undefined ? 0n : last.baseOffset + BigInt(last.lastOffsetDelta) + 1n;
      expect(
        'FET-003.1',
        end,
        'end of the records that a consumer gets, compared with the offset of the follower',
        'records',
      ).atMost(offset);
      expect(
        'ISR-004',
        read.highWatermark,
        'high watermark, compared with the offset of the follower',
      ).atMost(offset);
      if (end < round - 1n) evidence('readBelowTheEnd');
    }
  },

  fallback: {
    ...withPausedFollower,
    // With replication by majority these records are committed, so FET-003 does not forbid to return them.
    checks: ['ISR-004'],

    async run(context) {
      const { client, expect } = context;
      const [leader, , paused] = await chooseRoles(context);
      const { topic } = await createReplicatedTopic(context, { count: 2 });
      const [writer, reader] = [await client.connect(leader), await client.connect(leader)];
      const bytes = await oneRecordBatch(client);
      const reads = await whilePaused(context, paused, topic, async () => {
        const seen: FetchResult[] = [];
        while (seen.length < rounds / 3) {
          const [, read] = await Promise.all([
            client.store(topic, 0, bytes, { acks: 1, connection: writer }),
            client.fetch(topic, 0, 0n, { maxWaitMs: 100, connection: reader }),
          ]);
          seen.push(read);
        }
        return seen;
      });
      for (const { batches, highWatermark } of reads) {
        expect('ISR-004', highWatermark, 'high watermark while a follower is paused').atMost(2n);
        expect('ISR-004', recordValues(batches).length, 'records that a consumer gets', 'records')
          .atMost(2)
          .orStop();
      }
    },
  },
});
