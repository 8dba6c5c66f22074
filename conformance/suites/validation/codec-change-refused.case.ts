import { defineCase } from '../../case.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, records } from '../../testkit/records/batches.ts';
import type { BatchSpec } from '../../wire/batch.ts';

export default defineCase({
  id: 'validation/codec-change-refused',
  why: 'A broker that stores a batch in another codec re-encodes it, and cannot write every value that a client can.',
  checks: ['VAL-020'],
  apis: { InitProducerId: 0 },
  axes: { codec: ['none', 'lz4'], type: ['CreateTime', 'LogAppendTime'] },
  minEvidence: { refused: 4 },

  async run(context) {
    // The topic makes the broker re-encode each batch as gzip. A timestamp below −1, or a producer id without
    // an epoch, cannot be written again, and Apache Kafka answers UNKNOWN_SERVER_ERROR.
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    const configs = { 'compression.type': 'gzip', 'message.timestamp.type': String(axis.type) };
    await client.createTopic(topic, { configs });
    const now = await wallClock(client);
    const { producerId } = await client.initProducerId();
    const sent = records(2, now);
    const refuse = async (what: string, content: typeof sent, spec: BatchSpec): Promise<void> => {
      const bytes = batch(content, { codec: axis.codec as Codec, ...spec });
      const { errorCode } = await expectRefused(context, 'VAL-020', topic, bytes, { what });
      expect('VAL-020', errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
        'UNKNOWN_SERVER_ERROR',
      );
    };
    await context.eachExample([-2n, -5n, -86_400_000n], async (timestamp) => {
      const early = [sent[0]!, { ...sent[1]!, timestamp }];
      await refuse(`a record with the timestamp ${timestamp}`, early, {});
    });
    const unnumbered = { producerId, producerEpoch: -1, baseSequence: 0 };
    await refuse('a producer id with the producer epoch −1', sent, unnumbered);
    const { errorCode } = await client.produce(topic, 0, batch([{ ...sent[0]!, timestamp: -1n }]));
    expect('VAL-020', errorCode, 'error code for the timestamp −1').isError('NONE');
    await client.expectAlive();
  },
});
