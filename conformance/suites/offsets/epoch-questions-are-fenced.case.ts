import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { endOfEpoch, knownLeaderEpochOf } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/epoch-questions-are-fenced',
  why: 'A follower that truncates to an offset from the wrong leader loses records.',
  checks: ['OLE-006'],
  apis: { OffsetForLeaderEpoch: 2, Metadata: 7 },
  axes: { version: { api: 'OffsetForLeaderEpoch', from: 2 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const version = Number(axis.version);
    const leaderEpoch = await knownLeaderEpochOf(client, topic);
    await eachExample([-1, leaderEpoch], async (currentLeaderEpoch) => {
      expect(
        'OLE-006',
        await endOfEpoch(client, version, { topic, leaderEpoch, currentLeaderEpoch }),
        `the response with epoch ${currentLeaderEpoch}`,
      ).equals({ errorCode: NONE, epoch: leaderEpoch, endOffset: 2n });
    });
    const wrong: [number, string][] = [
      [leaderEpoch + 1, 'UNKNOWN_LEADER_EPOCH'],
      [leaderEpoch + 1_000, 'UNKNOWN_LEADER_EPOCH'],
    ];
    if (leaderEpoch > 0) wrong.push([leaderEpoch - 1, 'FENCED_LEADER_EPOCH']);
    await eachExample(wrong, async ([currentLeaderEpoch, error]) => {
      const answer = await endOfEpoch(client, version, { topic, leaderEpoch, currentLeaderEpoch });
      const where = `under epoch ${currentLeaderEpoch}, the leader being at ${leaderEpoch}`;
      expect('OLE-006.1', answer.errorCode, `error code ${where}`).isError(error);
      expect('OLE-006.1', answer.endOffset, `end offset ${where}`, 'detail').equals(-1n);
    });
    await eachExample(
      [
        { topic: topicName('missing'), leaderEpoch },
        { topic, partition: 1_000, leaderEpoch },
      ],
      async (asked) => {
        const { errorCode } = await endOfEpoch(client, version, asked);
        expect('OLE-006', errorCode, 'error code of a partition that does not exist').isError(
          'UNKNOWN_TOPIC_OR_PARTITION',
        );
      },
    );
    await client.expectAlive();
  },
});
