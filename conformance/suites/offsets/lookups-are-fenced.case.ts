import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { knownLeaderEpochOf, offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/lookups-are-fenced',
  why: 'An offset from the wrong leader can be wrong.',
  checks: ['LOF-009', 'LOF-011'],
  apis: { ListOffsets: 4, Metadata: 7 },
  axes: { version: { api: 'ListOffsets', from: 4 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    // ListOffsets accepts the leader's epoch or -1 as current_leader_epoch, and refuses a later or an earlier
    // one.
    const topic = topicName();
    await client.createTopic(topic);
    const version = Number(axis.version);
    const epoch = await knownLeaderEpochOf(client, topic);
    const ask = (timestamp: bigint, currentLeaderEpoch: number) =>
      client.listOffset(topic, 0, timestamp, { version, currentLeaderEpoch });
    for (const records of [0, 2]) {
      if (records > 0) await fillPartition(client, topic, { batches: 1, recordsEach: records });
      await eachExample([-1, epoch], async (accepted) => {
        const latest = await ask(offsetSpec.latest, accepted);
        expect(
          'LOF-011.2',
          latest.errorCode,
          `error code with epoch ${accepted}, ${records} records`,
        ).isError('NONE');
        expect(
          'LOF-009',
          latest.leaderEpoch,
          `leader epoch returned with ${records} records`,
          'detail',
        ).equals(epoch);
      });
    }
    const refused: [number, string][] = [
      [epoch + 1, 'UNKNOWN_LEADER_EPOCH'],
      [epoch + 1_000, 'UNKNOWN_LEADER_EPOCH'],
    ];
    if (epoch > 0) refused.push([epoch - 1, 'FENCED_LEADER_EPOCH']);
    for (const [wrong, error] of refused) {
      await eachExample([offsetSpec.latest, offsetSpec.earliest, 0n], async (timestamp) => {
        const answer = await ask(timestamp, wrong);
        expect(
          'LOF-011.1',
          answer.errorCode,
          `error code of ${timestamp} with epoch ${wrong} at leader epoch ${epoch}`,
        ).isError(error);
        expect('LOF-011.1', answer.offset, `offset of ${timestamp} with epoch ${wrong}`, 'detail').equals(
          -1n,
        );
      });
    }
  },
});
