import { defineCase } from '../../case.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, expectRefused } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'idempotence/gap',
  why: 'A gap in the sequence numbers means that an earlier batch was lost.',
  checks: ['IDM-002'],
  apis: { InitProducerId: 0 },
  axes: { version: { api: 'Produce', from: 3 } },
  minEvidence: { refused: 3, appended: 1 },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const version = Number(axis.version);
    const prepare = async (): Promise<IdempotentProducer> => {
      const opened = await IdempotentProducer.openManual(client, topic);
      await client.store(topic, 0, opened.bytes(0, { count: 2 }), { version });
      return opened;
    };
    let producer = await prepare();
    await context.eachExample([3, 7, 2_147_483_647], async (sequence) => {
      const what = `sequence ${sequence} after 1`;
      const result = await expectRefused(context, 'IDM-002', topic, producer.bytes(sequence), {
        what,
        version,
      });
      expect('IDM-002', result.errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
      );
      if (result.errorCode === 0) producer = await prepare();
    });
    await expectAppended(context, 'IDM-002', topic, producer.bytes(2), {
      what: 'sequence 2 after 1',
      version,
    });
    await client.expectAlive();
  },
});
