import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, expectRefused, readEndOffset } from '../../testkit/records/appends.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

interface Sent {
  readonly sequence: number;
  readonly count: number;
  /** How far its epoch is above the first one. */
  readonly raised?: number;
}

interface Written {
  readonly name: string;
  readonly producer: IdempotentProducer;
  readonly last: Sent;
  readonly baseOffset: bigint;
}

const sequences = 2 ** 31;

/** The batches of each producer before the restart. */
const histories: Readonly<Record<string, readonly Sent[]>> = {
  'a producer with only the first record of the log': [{ sequence: 0, count: 1 }],
  'a producer with several batches': [0, 1, 2, 3].map((sequence) => ({ sequence, count: 1 })),
  'a producer with one batch of several records': [{ sequence: 0, count: 3 }],
  'a producer in its second epoch': [
    { sequence: 0, count: 4 },
    { sequence: 0, count: 2, raised: 1 },
  ],
  'a producer at the greatest sequence': [{ sequence: sequences - 2, count: 2 }],
  'a producer whose batch passes the greatest sequence': [{ sequence: sequences - 2, count: 4 }],
};

const bytesOf = (producer: IdempotentProducer, { sequence, count, raised = 0 }: Sent): Uint8Array =>
  producer.bytes(sequence, { count, epoch: producer.epoch(raised) });

export default defineCase({
  id: 'idempotence/restart',
  why: `The response is most likely to be lost when the broker restarts, and the producer then sends the batch
    again.`,
  checks: ['IDM-007'],
  needs: ['restart'],
  apis: { InitProducerId: 0 },
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  sharesFaults: true,
  minEvidence: { recognised: 1, refused: 1, appended: 3 },

  async run(context) {
    // Producers with different histories write to one partition, and its leader restarts. For each, it must
    // recognize a retry of the last batch, refuse a gap, and accept the next sequence.
    const { client, cluster, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'flush.messages': '1' } });
    const written: Written[] = [];
    for (const [name, batches] of Object.entries(histories)) {
      const producer = await IdempotentProducer.openManual(client, topic);
      let baseOffset = -1n;
      for (const last of batches) {
        const bytes = bytesOf(producer, last);
        if (last.raised || batches[0]!.sequence > 0) {
          // Whether a producer may raise its epoch, or begin there, is the subject of IDM-004 and IDM-005.
          const first = await client.produce(topic, 0, bytes);
          baseOffset = first.errorCode === 0 ? first.baseOffset : -1n;
        } else ({ baseOffset } = await client.store(topic, 0, bytes));
      }
      if (baseOffset >= 0n) written.push({ name, producer, last: batches.at(-1)!, baseOffset });
    }
    await cluster.restart(await client.leaderOf(topic), axis.how === 'kill' ? 'kill' : 'clean');
    await untilServed(client, topic);

    await context.eachRequiredExample(written, async ({ name, producer, last, baseOffset }) => {
      const end = await readEndOffset(client, topic);
      const retry = await client.produce(topic, 0, bytesOf(producer, last));
      expect('IDM-007', retry.errorCode, `error code of the last batch of ${name} sent again`).isError(
        'NONE',
      );
      expect('IDM-007', retry.baseOffset, 'its base offset').equals(baseOffset);
      expect(
        'IDM-007',
        await readEndOffset(client, topic),
        'log end offset after the retry',
        'records',
      ).equals(end);
      if (retry.errorCode === 0) evidence('recognised');
      const after = (gap: number): Uint8Array =>
        bytesOf(producer, { ...last, sequence: (last.sequence + last.count + gap) % sequences, count: 1 });
      await independently(context, async () => {
        const gap = await expectRefused(context, 'IDM-007', topic, after(2), {
          what: `a gap of ${name} after the restart`,
        });
        expect('IDM-007', gap.errorCode, 'error code of the batch after a gap', { api: 'Produce' }).isError(
          'OUT_OF_ORDER_SEQUENCE_NUMBER',
        );
      });
      await expectAppended(context, 'IDM-007', topic, after(0), { what: `the next sequence of ${name}` });
    });
  },
});
