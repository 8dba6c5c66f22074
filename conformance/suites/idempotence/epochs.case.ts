import { defineCase } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, expectRefused } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'idempotence/epochs',
  why: 'After an epoch bump the old epoch is fenced and sequence numbers restart at 0.',
  checks: ['IDM-003', 'IDM-004'],
  apis: { InitProducerId: 0 },
  minEvidence: { refused: 4, appended: 3 },

  async run(context) {
    // A producer has written sequences 0 and 1. Its next epoch must be accepted only at sequence 0, and the
    // old epoch must be refused from then on.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const prepare = async (): Promise<IdempotentProducer> => {
      const opened = await IdempotentProducer.openManual(client, topic);
      // The next epoch uses sequence 1 too, and its batch is no retry.
      for (const sequence of [0, 1])
        await client.store(topic, 0, opened.bytes(sequence, { epoch: opened.epoch(0) }));
      return opened;
    };
    let producer = await prepare();
    const bytesOf = (sequence: number, raised: number): Uint8Array =>
      producer.bytes(sequence, { epoch: producer.epoch(raised) });

    await context.eachExample([1, 2, 5], async (sequence) => {
      const what = `a new epoch at sequence ${sequence}`;
      const early = await expectRefused(context, 'IDM-004', topic, bytesOf(sequence, 1), {
        what,
      });
      expect('IDM-004', early.errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
      );
      if (early.errorCode === 0) producer = await prepare();
    });
    const raised = await expectAppended(context, 'IDM-004', topic, bytesOf(0, 1), {
      what: 'a new epoch at sequence 0',
    });
    // After a refusal the old epoch is still the current one.
    if (raised.errorCode !== 0) throw new CaseEnded({ kind: 'stopped' });

    await context.eachExample([2, 1, 0], async (sequence) => {
      const what = `the old epoch at sequence ${sequence}`;
      const fenced = await expectRefused(context, 'IDM-003', topic, bytesOf(sequence, 0), { what });
      expect('IDM-003', fenced.errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
        'INVALID_PRODUCER_EPOCH',
      );
      if (fenced.errorCode !== 0) return;
      producer = await prepare();
      await client.store(topic, 0, bytesOf(0, 1));
    });
    await expectAppended(context, 'IDM-004', topic, bytesOf(1, 1), {
      what: 'the new epoch at sequence 1',
    });
    await expectAppended(context, 'IDM-004', topic, bytesOf(0, 5), {
      what: 'an epoch four higher at sequence 0',
    });
    await client.expectAlive();
  },
});
