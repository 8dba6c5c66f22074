import { type CaseContext, defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import {
  type Ended,
  markersApi,
  readEndOffsets,
  Txn,
  verificationOff,
} from '../../testkit/producers/markers.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'markers/fencing',
  why: 'A late marker of an earlier transaction must not end the current one.',
  checks: ['MARK-009', 'MARK-010', 'MARK-011', 'MARK-015'],
  apis: markersApi,
  config: verificationOff,
  axes: { version: { api: 'WriteTxnMarkers' } },
  minEvidence: { fenced: 5, accepted: 5 },

  async run(context) {
    // The case acts as the coordinator, and sends markers with old and new epochs. An old coordinator epoch
    // gets TRANSACTION_COORDINATOR_FENCED (52), and an old producer epoch INVALID_PRODUCER_EPOCH (47).
    // `txn.epoch(n)` is the producer's first epoch plus n.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await Txn.init(context, topic);
    const marker = markersOf(context, topic, txn);
    await txn.send(0);
    await marker('MARK-009', 'the first coordinator', { coordinatorEpoch: 5 }, 0);
    await txn.send(1);
    const open = await readEndOffsets(context, topic);
    await marker('MARK-009', 'an older coordinator', { coordinatorEpoch: 4 }, 52);
    expect(
      'MARK-009',
      await readEndOffsets(context, topic),
      'high watermark and last stable offset after it',
    ).equals(open);
    await marker('MARK-009', 'the same coordinator', { coordinatorEpoch: 5 }, 0);
    await marker('MARK-009', 'an older coordinator, with nothing open', { coordinatorEpoch: 4 }, 52);

    await txn.send(2);
    await marker('MARK-011', 'a higher producer epoch', { coordinatorEpoch: 6, epoch: txn.epoch(3) }, 0);
    await marker('MARK-010', 'a producer epoch in between', { coordinatorEpoch: 6, epoch: txn.epoch(2) }, 47);
    await marker('MARK-010', 'the first producer epoch', { coordinatorEpoch: 7, epoch: txn.epoch() }, 47);
    await marker('MARK-015', 'old in both ways', { coordinatorEpoch: 1, epoch: txn.epoch(2) }, 47);

    const end = await readEndOffset(client, topic);
    await independently(context, async () => {
      const old = await txn.send(3);
      expect('MARK-011', old.errorCode, 'a batch of the old epoch').isError('INVALID_PRODUCER_EPOCH');
    });
    await independently(context, async () => {
      const gap = await txn.send(3, { epoch: txn.epoch(3) });
      expect('MARK-011', gap.errorCode, 'a batch of the new epoch with a sequence other than 0').isError(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
      );
    });
    expect('MARK-011', await readEndOffset(client, topic), 'log end offset after both').equals(end);
    const begun = await txn.send(0, { epoch: txn.epoch(3) });
    expect('MARK-011', begun.errorCode, 'the first batch of the new epoch').isError('NONE');
    await marker(
      'MARK-010',
      'the epoch before that of the open transaction',
      { coordinatorEpoch: 6, epoch: txn.epoch(2) },
      47,
    );
    await marker(
      'MARK-009',
      'the coordinator that raised the epoch',
      { coordinatorEpoch: 6, epoch: txn.epoch(3) },
      0,
    );
    await marker('MARK-009', 'a newer coordinator', { coordinatorEpoch: 9, epoch: txn.epoch(3) }, 0);
  },
});

/** Sends a marker; expects this error code, and that the log grows only if the marker is accepted. */
function markersOf(context: CaseContext, topic: string, txn: Txn) {
  const { client, expect, axis, evidence } = context;
  return async (
    id: 'MARK-009' | 'MARK-010' | 'MARK-011' | 'MARK-015',
    what: string,
    fields: Ended,
    code: number,
  ): Promise<void> => {
    const send = async (): Promise<void> => {
      const before = await readEndOffset(client, topic);
      const answered = await txn.end(true, { ...fields, version: Number(axis.version) });
      expect(id, answered, `error code for ${what}`, 'error').equals(code);
      const grown = (await readEndOffset(client, topic)) - before;
      expect(id, grown, `growth of the log after ${what}`, 'records').equals(code === 0 ? 1n : 0n);
      evidence(answered === 0 ? 'accepted' : 'fenced');
    };
    // Later steps rely on the markers that must be accepted.
    await (code === 0 ? send() : independently(context, send));
  };
}
