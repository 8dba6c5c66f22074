import { defineCase } from '../../case.ts';
import {
  markersApi,
  readCommitted,
  readEndOffsets,
  Txn,
  verificationOff,
} from '../../testkit/producers/markers.ts';

export default defineCase({
  id: 'markers/without-a-transaction',
  why: 'Coordinators repeat a marker when they did not receive the response.',
  checks: ['MARK-012'],
  apis: markersApi,
  config: verificationOff,
  axes: { committed: [true, false] },
  minEvidence: { markers: 4 },

  async run(context) {
    // Send markers for producers that have no open transaction. Each is accepted, but aborts nothing, and
    // does not end the open transaction of another producer.
    const { client, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const [open, ended, plain, unknown] = [
      await Txn.init(context, topic),
      await Txn.init(context, topic),
      await Txn.init(context, topic),
      await Txn.init(context, topic),
    ];
    await ended.add(2);
    await ended.end(true);
    await plain.add(1, { transactional: false });
    const mark = async (txn: Txn, what: string): Promise<void> => {
      expect(
        'MARK-012',
        await txn.end(axis.committed === true),
        `error code of a marker for ${what}`,
      ).isError('NONE');
      evidence('markers');
    };
    await mark(ended, 'a producer whose transaction was committed');
    await mark(plain, 'a producer without transactions');
    await mark(unknown, 'a producer that was never seen');
    const settled = await readEndOffsets(context, topic);
    expect('MARK-012', settled.lastStableOffset, 'last stable offset').equals(settled.highWatermark);
    expect(
      'MARK-012',
      (await readCommitted(context, topic, 0n)).aborted,
      'aborted transactions',
      'records',
    ).equals([]);

    const first = await open.add(1);
    await mark(ended, 'another producer beside an open transaction');
    const held = await readEndOffsets(context, topic);
    expect('MARK-012', held.lastStableOffset, 'last stable offset while a transaction is open').equals(first);
  },
});
