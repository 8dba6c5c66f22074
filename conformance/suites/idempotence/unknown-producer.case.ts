import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, expectRefused } from '../../testkit/records/appends.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'idempotence/unknown-producer',
  why: 'A producer whose state expired while it was idle must be able to continue with its next sequence.',
  checks: ['IDM-005', 'IDM-002'],
  apis: { InitProducerId: 0 },
  axes: { sequence: [0, 1, 77, 2_147_483_647] },
  minEvidence: { appended: 1, refused: 1 },

  async run(context) {
    const { client, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 1 });
    const producer = await IdempotentProducer.openManual(client, topic);
    const sequence = Number(axis.sequence);
    const next = sequence === 2_147_483_647 ? 0 : sequence + 1;
    await expectAppended(context, 'IDM-005', topic, producer.bytes(sequence), {
      what: `the first batch, at ${sequence}`,
    });
    await independently(context, async () => {
      await expectRefused(context, 'IDM-002', topic, producer.bytes(next + 5), {
        what: 'a gap behind the first batch',
      });
    });
    // The sequence after the highest one belongs to IDM-006.
    if (next === 0) return;
    await expectAppended(context, 'IDM-005', topic, producer.bytes(next), {
      what: `its successor, at ${next}`,
    });
  },
});
