import { NONE, OFFSET_NOT_AVAILABLE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { listOffsetsBody, readListOffset } from '../../driver/client/data-requests.ts';
import { preparation } from '../../driver/waits.ts';
import { absentBroker, nextLeaderEpoch } from '../../testkit/admin/leader-epochs.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps, offsetSpec } from '../../testkit/records/list-offsets.ts';

/** The replica id of a consumer. */
const consumer = -1;
const notAvailable = [OFFSET_NOT_AVAILABLE, -1n];

export default defineCase({
  id: 'offsets/above-the-high-watermark',
  why: 'A consumer receives only committed offsets. A follower needs the end of the whole log.',
  checks: ['LOF-004', 'LOF-016', 'LOF-018'],
  since: '3.9',
  controllers: 1,
  apis: { Fetch: 15, ListOffsets: 7 },
  config: fakeBrokerConfig,

  async run(context) {
    // The leader has three records, of which a fake follower confirms two. ListOffsets must hide the third
    // from a consumer, but not from the follower. In a new leader epoch, lookups beyond the committed records
    // get OFFSET_NOT_AVAILABLE until the follower catches up. Results are [error code, offset].
    const { client, cluster, expect, topicName } = context;
    const [node, topic] = [cluster.nodes[0]!, topicName()];
    const follower = await joinCluster(context);
    await createOnBrokers(context, topic, [node, follower.id]);
    const now = await wallClock(client);
    for (const timestamp of [now - 2n, now - 1n, now])
      await client.store(topic, 0, batchWithTimestamps([timestamp]), { acks: 1 });
    await fetchAsFollower(context, follower, { node, topic, offset: 2n });
    const listed = async (replicaId: number, timestamp: bigint, currentLeaderEpoch = -1) => {
      const body = listOffsetsBody(7, { topic, partition: 0, timestamp, currentLeaderEpoch });
      const { errorCode, offset } = readListOffset(
        await client.call('ListOffsets', 7, { ...body, replicaId }),
        7,
      );
      return [errorCode, offset];
    };
    const expectUnaffectedLookups = async (when: string): Promise<void> => {
      expect(
        'LOF-018',
        await listed(consumer, now - 1n),
        `the last committed record ${when}`,
        'error',
      ).equals([0, 1n]);
      expect('LOF-018', await listed(consumer, offsetSpec.earliest), `the earliest offset ${when}`).equals([
        0,
        0n,
      ]);
      expect(
        'LOF-018',
        await listed(follower.id, offsetSpec.latest),
        `the end for a follower ${when}`,
      ).equals([0, 3n]);
      expect(
        'LOF-018',
        await listed(follower.id, now),
        `the last record for a follower ${when}`,
        'error',
      ).equals([0, 2n]);
    };

    await expectUnaffectedLookups('in the first epoch');
    expect('LOF-004', await listed(consumer, now), 'the record that is not committed', 'error').equals([
      0,
      -1n,
    ]);

    const epoch = await nextLeaderEpoch(context, topic, await absentBroker(context));
    await client.waitFor(
      preparation('the leader to learn of its new epoch'),
      async () => await listed(consumer, offsetSpec.earliest, epoch),
      ([code]) => code === NONE,
    );
    await expectUnaffectedLookups('in a new epoch');
    await context.eachExample([offsetSpec.latest, now, now + 1n], async (timestamp) => {
      expect(
        'LOF-016',
        await listed(consumer, timestamp),
        `timestamp ${timestamp} in a new epoch`,
        'error',
      ).equals(notAvailable);
    });

    await fetchAsFollower(context, follower, { node, topic, offset: 3n });
    expect('LOF-004', await listed(consumer, now + 1n), 'a time after all records', 'error').equals([0, -1n]);
  },
});
