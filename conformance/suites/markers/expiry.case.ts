import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { readEndOffsets } from '../../testkit/producers/markers.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, TxnWriter } from '../../testkit/producers/writers.ts';

export default defineCase({
  id: 'markers/expiry',
  why: 'Without the state of its producer a transaction could not be ended.',
  checks: ['MARK-025'],
  since: '3.4', // KIP-854: producers expire by a setting of their own.
  apis: transactionApis,
  config: {
    'producer.id.expiration.ms': '2000',
    'producer.id.expiration.check.interval.ms': '500',
  },
  minEvidence: { forgotten: 1 },

  async run(context) {
    // Let producer state expire after two seconds. A producer without a transaction is forgotten, but one
    // with an open transaction keeps its sequence and can still commit.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const open = await TxnWriter.open(context, topic, 'open');
    const plain = await TxnWriter.open(context, topic, 'plain');
    await plain.send(0, { transactional: false });
    const first = await open.add(1);
    // A broker accepts a gap in the sequence only from a producer that it has forgotten. Once `plain` has
    // expired, the broker has checked `open` too.
    await client.sleep(500);
    const gap = await client.within(
      60_000,
      async () => await plain.send(9, { transactional: false }),
      ({ errorCode }) => errorCode === NONE,
      { intervalMs: 500 },
    );
    if (gap.errorCode === NONE) evidence('forgotten');
    await independently(context, async () => {
      const strange = await open.send(5);
      expect(
        'MARK-025',
        strange.errorCode,
        'a batch after a gap, from the producer with an open transaction',
      ).isError('OUT_OF_ORDER_SEQUENCE_NUMBER');
    });
    expect('MARK-025', (await readEndOffsets(context, topic)).lastStableOffset, 'last stable offset').equals(
      first,
    );
    const next = await open.send(1);
    expect('MARK-025', next.errorCode, 'its next sequence').isError('NONE');
    const ended = await endsOnceStable(context, topic, (await open.end(true)).baseOffset + 1n);
    expect('MARK-025', ended.lastStableOffset, 'last stable offset after the marker').equals(
      ended.highWatermark,
    );
  },
});
