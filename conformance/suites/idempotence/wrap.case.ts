import { defineCase } from '../../case.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, expectRefused } from '../../testkit/records/appends.ts';

/**
 * Two ways in which the sequence wraps from 2^31 − 1 to 0. Each pair is the base sequence and the record
 * count of a batch.
 */
const ways: Readonly<Record<string, readonly (readonly [number, number])[]>> = {
  'between two batches': [
    [2_147_483_645, 3],
    [0, 2],
    [2, 1],
  ],
  'inside a batch': [
    [2_147_483_640, 6],
    [2_147_483_646, 4],
    [2, 1],
    [3, 2],
  ],
};

export default defineCase({
  id: 'idempotence/wrap',
  why: 'A producer that sends a million records a second reaches the maximum sequence in 36 minutes.',
  checks: ['IDM-006', 'IDM-001', 'IDM-014'],
  apis: { InitProducerId: 0 },
  axes: { way: Object.keys(ways) },
  minEvidence: { appended: 3, recognised: 3, refused: 1 },

  async run(context) {
    // Write batches across the wrap of the sequence. Each must be appended, and recognized when it is sent
    // again.
    const { client, expect, axis, evidence, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await IdempotentProducer.openManual(client, topic);
    const steps = ways[String(axis.way)]!;
    const [[sequence, count], ...others] = steps as [readonly [number, number], ...(typeof steps)[number][]];
    const first = await producer.send(sequence, { count });
    if (first.errorCode !== 0)
      untestable('the broker rejects a first batch with a high sequence number (IDM-005)');
    evidence('appended');
    const offsets = [first.baseOffset];
    for (const [sequence, count] of others) {
      const what = `${count} records from sequence ${sequence}`;
      const { baseOffset } = await expectAppended(
        context,
        'IDM-006',
        topic,
        producer.bytes(sequence, { count }),
        { what },
      );
      offsets.push(baseOffset);
    }
    await context.eachExample(steps.entries(), async ([i, [sequence, count]]) => {
      const retry = await producer.send(sequence, { count });
      expect('IDM-001', retry.errorCode, `error code of ${sequence} sent again`).isError('NONE');
      expect('IDM-001', retry.baseOffset, `base offset of ${sequence} sent again`).equals(offsets[i]);
      evidence('recognised');
    });
    await expectRefused(context, 'IDM-014', topic, producer.bytes(2_147_483_647), {
      what: 'the largest sequence again',
    });
    await client.expectAlive();
  },
});
