import { defineCase } from '../../case.ts';
import { markersApi, readEndOffsets, Txn, verificationOff } from '../../testkit/producers/markers.ts';

const lastEpoch = 32_767;

export default defineCase({
  id: 'markers/last-epoch',
  why: 'No producer epoch follows 32,767. A broker that waits for a higher one never ends the transaction.',
  checks: ['MARK-027'],
  since: '4.3',
  apis: { ...markersApi, WriteTxnMarkers: 2 },
  config: verificationOff,
  axes: { committed: [true, false] },
  minEvidence: { ended: 2 },

  async run(context) {
    // Under transaction version 2 a marker normally needs a higher epoch than the records that it ends. With
    // records of the highest epoch, a marker of the same epoch must end the transaction.
    const { client, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await Txn.init(context, topic);
    for (const sequence of [0, 1]) {
      const { baseOffset } = await txn.send(sequence, { epoch: lastEpoch });
      const open = await readEndOffsets(context, topic);
      expect('MARK-027', open.lastStableOffset, 'last stable offset of the open transaction').equals(
        baseOffset,
      );
      const marker = { version: 2, transactionVersion: 2, epoch: lastEpoch };
      const code = await txn.end(Boolean(axis.committed), marker);
      expect('MARK-027', code, 'error code of the marker').isError('NONE');
      const ended = await readEndOffsets(context, topic);
      expect('MARK-027', ended.lastStableOffset, 'last stable offset after the marker').equals(ended.latest);
      if (code === 0) evidence('ended');
    }
  },
});
