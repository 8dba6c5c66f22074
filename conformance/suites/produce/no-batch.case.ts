import { defineCase } from '../../case.ts';
import { expectRefused } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'produce/no-batch',
  why: 'A success for an empty record set would contain no offset.',
  checks: ['PRD-013', 'PRD-024'],
  axes: { version: { api: 'Produce', from: 3 } },
  minEvidence: { refused: 1 },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const attempt = { what: 'a record set without any bytes', version: Number(axis.version) };
    const result = await expectRefused(context, 'PRD-013', topic, new Uint8Array(0), attempt);
    expect('PRD-024', result.errorCode, 'error code for a record set without any bytes', {
      api: 'Produce',
    }).isError('INVALID_RECORD');
    await client.expectAlive();
  },
});
