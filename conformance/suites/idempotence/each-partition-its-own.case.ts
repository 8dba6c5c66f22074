import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, expectRefused } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'idempotence/each-partition-its-own',
  why: 'Producers number their batches separately for each partition.',
  checks: ['IDM-017'],
  apis: { InitProducerId: 0 },
  minEvidence: { appended: 6, refused: 2 },

  async run(context) {
    // Each of two producers has its own sequence numbers in each of two partitions. `append` takes the
    // producer, the sequence and the partition.
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2, mayHaveMore: true });
    const [one, other] = [
      await IdempotentProducer.openManual(client, topic),
      await IdempotentProducer.openManual(client, topic),
    ];
    const append = async (who: IdempotentProducer, sequence: number, partition: number) => {
      const what = `producer ${who.producerId}, partition ${partition}, sequence ${sequence}`;
      await expectAppended(context, 'IDM-017', topic, who.bytes(sequence), { what, partition });
    };
    await append(one, 0, 0);
    await append(one, 1, 0);
    await append(one, 0, 1);
    await append(other, 0, 0);
    await context.eachExample(
      [
        [0, 3],
        [1, 2],
      ] as const,
      async ([partition, sequence]) => {
        const what = `a batch after a gap on partition ${partition}`;
        await expectRefused(context, 'IDM-017', topic, one.bytes(sequence), { what, partition });
      },
    );
    await append(one, 2, 0);
    await append(other, 1, 0);

    // After an error a producer raises its epoch itself, while batches for other partitions are still in
    // flight (KIP-360).
    const { errorCode } = await one.send(0, { epoch: one.producerEpoch + 1 });
    if (errorCode === NONE) await append(one, 1, 1);
    else context.noteGap('not-offered', 'an epoch that the producer raises itself', []);
    await client.expectAlive();
  },
});
