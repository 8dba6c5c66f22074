import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import { leaderOfLaterEpoch, longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';

/** The id of a node that is no voter: what it claims to have is not counted. */
const observer = 99;
/** The records of this many topics fill several snapshots. */
const topics = 8;

export default defineCase({
  id: 'quorum/diverged-below-log-start',
  why: 'A former leader returns with records that were never committed, at offsets that the new leader has deleted.',
  checks: ['QUO-096'],
  controllers: 3,
  config: {
    ...longQuorumTimeouts,
    'metadata.log.max.record.bytes.between.snapshots': '1000',
    'metadata.max.retention.bytes': '1',
  },
  destructive: true,
  minEvidence: { fetches: 3 },

  async run(context) {
    // Wait until the leader has deleted the start of its metadata log, and fetch as replicas whose logs end
    // or diverge in the deleted part. Each must get a snapshot id and no records.
    const { client, expect, evidence, topicName } = context;
    const { leader, epoch, highWatermark: inEpoch } = await leaderOfLaterEpoch(context);
    for (let topic = 0; topic < topics; topic++)
      await client.createTopic(topicName(String(topic)), { partitions: 3 });
    const voter = await FakeVoter.open(context, { id: observer, node: leader });
    const fetch = async (fetchOffset: bigint, lastFetchedEpoch: number) =>
      await voter.fetch({ currentLeaderEpoch: epoch, fetchOffset, lastFetchedEpoch });

    // Apache Kafka deletes old snapshots once a minute. The last deleted record then has the current epoch.
    const start = await client.waitFor(
      preparation('the deletion of the metadata records of earlier epochs'),
      async () => {
        const { highWatermark } = await untilQuorumLeader(context, [leader]);
        return (await fetch(highWatermark, epoch)).partition.logStartOffset as bigint;
      },
      (logStartOffset) => logStartOffset > inEpoch,
    );

    const logs: readonly (readonly [string, bigint, number])[] = [
      ['ends below the log start offset', start - 1n, epoch],
      ['ends at the log start offset in an earlier epoch', start, epoch - 1],
      ['ends above the log start offset in an earlier epoch', start + 1n, epoch - 1],
    ];
    await context.eachExample(logs, async ([what, endOffset, lastEpoch]) => {
      const { errorCode, partition } = await fetch(endOffset, lastEpoch);
      expect('QUO-096', errorCode, `error code for a log that ${what}`, 'error').equals(NONE);
      const snapshotEnd = (partition.snapshotId as Tree).endOffset;
      expect('QUO-096', snapshotEnd, `end offset of snapshot_id for a log that ${what}`).atLeast(start);
      const recordBytes = (partition.records as Uint8Array | null)?.length ?? 0;
      expect('QUO-096', recordBytes, `bytes of records for a log that ${what}`).equals(0);
      evidence('fetches');
    });
    await client.expectAlive();
  },
});
