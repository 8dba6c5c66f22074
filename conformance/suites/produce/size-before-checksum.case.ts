import { defineCase } from '../../case.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, flipBit, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/size-before-checksum',
  why: 'Comparing a length is faster than reading all bytes of a batch that is too large.',
  checks: ['PRD-023'],
  minEvidence: { refused: 1 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'max.message.bytes': '200' } });
    const large = batch(records(50, await wallClock(client)));
    const bytes = flipBit(large, large.length - 1, 0);
    const result = await expectRefused(context, 'PRD-023', topic, bytes, {
      what: 'a large and damaged batch',
    });
    expect('PRD-023', result.errorCode, 'error code', { api: 'Produce' }).isError('MESSAGE_TOO_LARGE');
    await client.expectAlive();
  },
});
