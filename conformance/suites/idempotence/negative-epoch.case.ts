import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, expectRefused } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'idempotence/negative-epoch',
  why: 'With an epoch below −1 in the producer state, every later batch of that producer would be accepted.',
  checks: ['IDM-019'],
  apis: { InitProducerId: 0 },
  axes: { epoch: [-2, -5, -32_768] },
  minEvidence: { refused: 2, appended: 1 },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await IdempotentProducer.openManual(client, topic);
    const negative = producer.bytes(0, { epoch: Number(axis.epoch) });
    const refuse = async (what: string): Promise<void> => {
      await independently(context, async () => {
        const { errorCode } = await expectRefused(context, 'IDM-019', topic, negative, { what });
        expect('IDM-019', errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
          'INVALID_PRODUCER_EPOCH',
        );
      });
    };
    await refuse(`epoch ${axis.epoch} of an unknown producer`);
    await expectAppended(context, 'IDM-019', topic, producer.bytes(0), { what: 'the epoch it was given' });
    await refuse(`epoch ${axis.epoch} of a known producer`);
    await client.expectAlive();
  },
});
