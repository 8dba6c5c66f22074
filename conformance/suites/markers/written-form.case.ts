import { defineCase } from '../../case.ts';
import { coordinatorEpochOf } from '../../inspect/stored-records.ts';
import { markersApi, Txn, verificationOff } from '../../testkit/producers/markers.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';
import { controlTypeOf } from '../../wire/batch.ts';

export default defineCase({
  id: 'markers/written-form',
  why: 'A leader appends the marker that a coordinator sends, with the epoch of that coordinator.',
  checks: ['MARK-029'],
  apis: markersApi,
  config: verificationOff,
  axes: { version: { api: 'WriteTxnMarkers' }, committed: [true, false] },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await Txn.init(context, topic);
    await txn.add(3);
    const before = await readEndOffset(client, topic);
    const committed = axis.committed === true;
    const code = await txn.end(committed, { coordinatorEpoch: 0x01020304, version: Number(axis.version) });
    expect('MARK-029', code, 'error code of the marker').isError('NONE').orStop();
    const markers = (await client.fetchAll(topic, 0, before)).map(
      ({ producerId, producerEpoch, records }) => ({
        producerId,
        producerEpoch,
        types: records.map(controlTypeOf),
        coordinatorEpochs: records.map(coordinatorEpochOf),
      }),
    );
    expect('MARK-029', markers, 'batches that were appended', 'records').equals([
      {
        producerId: txn.id,
        producerEpoch: txn.epoch(),
        types: [committed ? 'COMMIT' : 'ABORT'],
        coordinatorEpochs: [0x01020304],
      },
    ]);
  },
});
