import { defineCase } from '../../case.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectRefused } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'idempotence/no-exact-retry',
  why: `For a batch that is too old or has different boundaries the broker no longer knows the original offset.`,
  checks: ['IDM-014', 'IDM-015'],
  apis: { InitProducerId: 0 },
  minEvidence: { refused: 6 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const prepare = async (): Promise<IdempotentProducer> => {
      const opened = await IdempotentProducer.openManual(client, topic);
      for (let i = 0; i < 7; i++) {
        const { errorCode } = await opened.send(i * 3, { count: 3 });
        expect.undeclared('PIPE-011', errorCode, `error code of batch ${i}`).isError('NONE').orStop();
      }
      return opened;
    };
    let producer = await prepare();
    const past = {
      'the sixth batch from the end': { sequence: 3, count: 3 },
      'the first batch': { sequence: 0, count: 3 },
      'the first records of a remembered batch': { sequence: 15, count: 2 },
      'the last records of a remembered batch': { sequence: 16, count: 2 },
      'two remembered batches as one': { sequence: 12, count: 6 },
      'the last batch and one record more': { sequence: 18, count: 4 },
    };
    await context.eachExample(Object.entries(past), async ([what, { sequence, count }]) => {
      const bytes = producer.bytes(sequence, { count });
      const result = await expectRefused(context, 'IDM-014', topic, bytes, { what });
      expect('IDM-015', result.errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
      );
      if (result.errorCode === 0) producer = await prepare();
    });
    await client.expectAlive();
  },
});
