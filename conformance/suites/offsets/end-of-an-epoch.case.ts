import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { endOfEpoch, knownLeaderEpochOf } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/end-of-an-epoch',
  why: 'A follower truncates its log to the end offset of its last leader epoch.',
  checks: ['OLE-003', 'OLE-004', 'OLE-008'],
  apis: { OffsetForLeaderEpoch: 1, Metadata: 7 },
  axes: { version: { api: 'OffsetForLeaderEpoch', from: 1 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    // The current leader epoch ends at the log end offset. An unknown epoch has the end offset -1.
    const topic = topicName();
    await client.createTopic(topic);
    const version = Number(axis.version);
    const epoch = await knownLeaderEpochOf(client, topic);
    for (const records of [0, 3]) {
      if (records > 0) await fillPartition(client, topic, { batches: 1, recordsEach: records });
      expect(
        'OLE-003',
        await endOfEpoch(client, version, { topic, leaderEpoch: epoch }),
        `the end of the current epoch with ${records} records`,
      ).equals({ errorCode: NONE, epoch, endOffset: BigInt(records) });
    }
    await eachExample([epoch + 1, 2_147_483_647, -1], async (unknown) => {
      const found = await endOfEpoch(client, version, { topic, leaderEpoch: unknown });
      const what = `the end of epoch ${unknown} at leader epoch ${epoch}`;
      const none = { errorCode: NONE, epoch: -1, endOffset: -1n };
      // OLE-004 allows any epoch beside that offset. The stricter OLE-008 demands -1 there too.
      if (unknown === -1 || expect('OLE-004', found, what).equals({ ...none, epoch: found.epoch }).passed)
        expect('OLE-008.2', found, what).equals(none);
    });
    await client.expectAlive();
  },
});
