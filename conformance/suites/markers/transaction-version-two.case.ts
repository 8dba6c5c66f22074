import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { markersApi, readEndOffsets, Txn, verificationOff } from '../../testkit/producers/markers.ts';

export default defineCase({
  id: 'markers/transaction-version-two',
  why: 'A late marker of the previous transaction differs from a marker of the current one only in its epoch.',
  checks: ['MARK-013'],
  since: '4.3',
  apis: { ...markersApi, WriteTxnMarkers: 2 },
  config: verificationOff,
  minEvidence: { late: 2, accepted: 4 },

  async run(context) {
    // Under transaction version 2 the coordinator raises the producer epoch with each marker. So a marker
    // with the epoch of the open transaction is late, and gets INVALID_PRODUCER_EPOCH (47). With a higher
    // epoch, or with no open transaction, it is accepted.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await Txn.init(context, topic);
    const versionTwo = { version: 2, transactionVersion: 2 };
    const end = async (what: string, fields: object, code: number): Promise<void> => {
      expect(
        'MARK-013',
        await txn.end(true, { ...versionTwo, ...fields }),
        `error code for ${what}`,
        'error',
      ).equals(code);
      evidence(code === 0 ? 'accepted' : 'late');
    };
    await txn.send(0);
    const open = await readEndOffsets(context, topic);
    await independently(context, () => end('a marker of the epoch of the open transaction', {}, 47));
    expect(
      'MARK-013',
      await readEndOffsets(context, topic),
      'high watermark and last stable offset after it',
    ).equals(open);
    await end('a marker one epoch above', { epoch: txn.epoch(1) }, 0);
    await end('the same marker again', { epoch: txn.epoch(1) }, 0);
    const ended = await readEndOffsets(context, topic);
    expect('MARK-013', ended.lastStableOffset, 'last stable offset').equals(ended.highWatermark);

    const { baseOffset } = await txn.send(0, { epoch: txn.epoch(1) });
    await independently(context, () =>
      end('the same marker once more, with the next transaction open', { epoch: txn.epoch(1) }, 47),
    );
    expect('MARK-013', (await readEndOffsets(context, topic)).lastStableOffset, 'last stable offset').equals(
      baseOffset,
    );
    await end('a marker of version 1 of the same epoch', { epoch: txn.epoch(1), transactionVersion: 1 }, 0);
    await txn.send(1, { epoch: txn.epoch(1) });
    await end('a marker far above', { epoch: txn.epoch(9) }, 0);
  },
});
