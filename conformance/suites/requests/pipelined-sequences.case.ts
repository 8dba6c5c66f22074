import { defineCase } from '../../case.ts';
import { readProduce } from '../../driver/client/data-requests.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { sendProduce } from '../../testkit/records/waiting-fetch.ts';

const count = 100;

export default defineCase({
  id: 'requests/pipelined-sequences',
  why: 'Reordered requests of an idempotent producer would have gaps in their sequence numbers.',
  checks: ['PIPE-001'],
  apis: { InitProducerId: 0 },
  minEvidence: { recordsAcknowledged: count },

  async run({ client, expect, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const { producerId, producerEpoch } = await client.initProducerId();

    const timestamp = await wallClock(client);
    const connection = await client.connect();
    for (let baseSequence = 0; baseSequence < count; baseSequence++) {
      const records = batch([{ value: 'x', timestamp }], { producerId, producerEpoch, baseSequence });
      await sendProduce(client, connection, { topic, records });
    }
    const offsets: bigint[] = [];
    for (let i = 0; i < count; i++) {
      const result = readProduce(
        expectResponse(expect, 'PIPE-001', await connection.receive(), `response ${i}`),
      );
      expect('PIPE-001.1', result.errorCode, `error code of batch ${i}`).isError('NONE');
      offsets.push(result.baseOffset);
      evidence('recordsAcknowledged');
    }
    expect('PIPE-001.1', offsets, 'offsets', 'offset').equals(
      Array.from({ length: count }, (_, i) => BigInt(i)),
    );
  },
});
