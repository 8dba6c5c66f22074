import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { endOfEpoch, leaderEpochOf, untilServed } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'retention/epoch-lost',
  why: 'A follower may request a leader epoch whose records were deleted by retention.',
  checks: ['OLE-005'],
  needs: ['restart'],
  apis: { DeleteRecords: 0, OffsetForLeaderEpoch: 2 },
  destructive: true,
  sharesFaults: true,
  minEvidence: { answers: 2 },

  async run(context) {
    // Write three records in each of two leader epochs, and delete those of the first. OffsetForLeaderEpoch
    // must still say that it ended at offset 3.
    const { client, cluster, expect, evidence, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    await client.store(topic, 0, batch(records(3, await wallClock(client))));
    const old = await leaderEpochOf(client, topic);
    await cluster.restart(await client.leaderOf(topic), 'clean');
    await untilServed(client, topic);
    const young = await leaderEpochOf(client, topic);
    if (young === old) untestable('the restart did not increase the leader epoch');
    await client.store(topic, 0, batch(records(3, await wallClock(client))));
    const version = client.version('OffsetForLeaderEpoch', 4);
    const ask = async () => {
      evidence('answers');
      const { errorCode, epoch, endOffset } = await endOfEpoch(client, version, { topic, leaderEpoch: old });
      return [errorCode, epoch, endOffset];
    };
    expect('OLE-005', await ask(), 'error, epoch and end offset while the epoch has records', [
      'error',
    ]).equals([0, old, 3n]);
    await deleteRecords(client, topic, 3n);
    expect(
      'OLE-005',
      await ask(),
      'error, epoch and end offset after the records of the epoch were deleted',
      ['error'],
    ).equals([0, old, 3n]);
  },
});
