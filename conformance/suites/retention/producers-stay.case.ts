import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { afterRetention, createForRetention, earliestOffset } from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/producers-stay',
  why: `A producer does not know that its records were deleted and continues with its next sequence number.`,
  checks: ['DRC-006'],
  apis: { DeleteRecords: 0, InitProducerId: 0 },
  waitsFor: ['retention'],
  minEvidence: { answers: 3 },

  async run(context) {
    // An idempotent producer writes sequences 0 to 3, and all its records are deleted. A retry must still get
    // its original offset, and sequence 4 must be appended.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await createForRetention(context, topic, { 'retention.ms': '-1' });
    const { producerId, producerEpoch } = await client.initProducerId();
    const now = await wallClock(client);
    const send = async (baseSequence: number): Promise<[number, bigint]> => {
      const bytes = batch(records(2, now, 'x'.repeat(120)), { producerId, producerEpoch, baseSequence });
      const { errorCode, baseOffset } = await client.produce(topic, 0, bytes);
      evidence('answers');
      return [errorCode, baseOffset];
    };
    await send(0);
    await send(2);
    await deleteRecords(client, topic, -1n);
    await afterRetention(context);
    expect('DRC-006', await earliestOffset(context, topic), 'earliest offset').equals(4n);
    expect('DRC-006', await send(2), 'a batch that was there before').equals([0, 2n]);
    expect('DRC-006', await send(4), 'the next batch').equals([0, 4n]);
  },
});
