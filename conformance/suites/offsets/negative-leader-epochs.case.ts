import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { endOfEpoch, leaderEpochOf, offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/negative-leader-epochs',
  why: 'Only −1 means "no leader epoch". ListOffsets and OffsetForLeaderEpoch reject other negative values.',
  checks: ['LOF-014'],
  apis: { ListOffsets: 4, OffsetForLeaderEpoch: 2, Fetch: 9, Metadata: 7 },
  axes: { epoch: [-2, -2_147_483_648] },

  async run({ client, expect, axis, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const currentLeaderEpoch = Number(axis.epoch);
    const under = `under current_leader_epoch ${currentLeaderEpoch}`;
    await eachExample([offsetSpec.latest, offsetSpec.earliest, 0n], async (timestamp) => {
      const { errorCode } = await client.listOffset(topic, 0, timestamp, { currentLeaderEpoch });
      expect('LOF-014', errorCode, `ListOffsets of ${timestamp} ${under}`).isError('FENCED_LEADER_EPOCH');
    });
    const leaderEpoch = await leaderEpochOf(client, topic);
    const version = client.version('OffsetForLeaderEpoch', 4);
    const ended = await endOfEpoch(client, version, { topic, leaderEpoch, currentLeaderEpoch });
    expect('LOF-014', ended.errorCode, `OffsetForLeaderEpoch ${under}`).isError('FENCED_LEADER_EPOCH');
    const { errorCode, batches } = await client.fetch(topic, 0, 0n, { currentLeaderEpoch, maxWaitMs: 0 });
    expect('LOF-014', [errorCode, batches.length], `error code and batches of Fetch ${under}`, [
      'error',
    ]).equals([NONE, 1]);
  },
});
