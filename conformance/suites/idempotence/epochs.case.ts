import { defineCase } from '../../case.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, expectRefused } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'idempotence/epochs',
  why: 'After an epoch bump the old epoch is fenced and sequence numbers restart at 0.',
  checks: ['IDM-003', 'IDM-004'],
  apis: { InitProducerId: 0 },
  minEvidence: { refused: 4, appended: 3 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await IdempotentProducer.openManual(client, topic);
    const first = { epoch: producer.epoch(0) };
    const second = { epoch: producer.epoch(1) };
    await client.store(topic, 0, producer.bytes(0, first));
    // The next epoch uses this sequence too, and its batch is no retry.
    await client.store(topic, 0, producer.bytes(1, first));
    await context.eachExample([1, 2, 5], async (sequence) => {
      const what = `a new epoch at sequence ${sequence}`;
      const early = await expectRefused(context, 'IDM-004', topic, producer.bytes(sequence, second), {
        what,
      });
      expect('IDM-004', early.errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
      );
    });
    await expectAppended(context, 'IDM-004', topic, producer.bytes(0, second), {
      what: 'a new epoch at sequence 0',
    });
    await context.eachExample([2, 1, 0], async (sequence) => {
      const what = `the old epoch at sequence ${sequence}`;
      const ghost = await expectRefused(context, 'IDM-003', topic, producer.bytes(sequence, first), { what });
      expect('IDM-003', ghost.errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
        'INVALID_PRODUCER_EPOCH',
      );
    });
    await expectAppended(context, 'IDM-004', topic, producer.bytes(1, second), {
      what: 'the new epoch at sequence 1',
    });
    const third = { epoch: producer.epoch(5) };
    await expectAppended(context, 'IDM-004', topic, producer.bytes(0, third), {
      what: 'an epoch four higher at sequence 0',
    });
    await client.expectAlive();
  },
});
