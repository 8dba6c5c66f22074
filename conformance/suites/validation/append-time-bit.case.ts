import { defineCase } from '../../case.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'validation/append-time-bit',
  why: 'The bit means that the leader has set the timestamp.',
  checks: ['VAL-018'],
  since: '3.6',
  minEvidence: { refused: 1 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'message.timestamp.type': 'LogAppendTime' } });
    const bytes = batch(records(2, await wallClock(client)), { timestampType: 'LogAppendTime' });
    const result = await expectRefused(context, 'VAL-018', topic, bytes, {
      what: 'attribute bit 3 set by the client',
    });
    expect('VAL-018', result.errorCode, 'error code', { api: 'Produce' }).isError('INVALID_TIMESTAMP');
    await client.expectAlive();
  },
});
