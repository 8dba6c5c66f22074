import { defineCase } from '../../case.ts';
import { expectAppended, expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'validation/size-when-stored',
  why: 'Consumers and followers size their requests by max.message.bytes, even if the broker decompresses batches.',
  checks: ['VAL-022'],
  since: '3.9',

  async run(context) {
    const { client, expect, topicName } = context;
    const content = records(20, await wallClock(client), 'some text to compress ');
    const [sent, storedBytes] = [batch(content, { codec: 'gzip' }), batch(content).length];
    const [exact, short] = [topicName('exact'), topicName('short')];
    for (const [topic, limit] of [
      [exact, storedBytes],
      [short, storedBytes - 1],
    ] as const)
      await client.createTopic(topic, {
        configs: { 'compression.type': 'uncompressed', 'max.message.bytes': String(limit) },
      });

    await expectAppended(context, 'VAL-022', exact, sent, {
      what: 'a batch that grows to max.message.bytes',
    });
    const { errorCode } = await expectRefused(context, 'VAL-022', short, sent, {
      what: 'a batch that grows one byte more',
    });
    expect('VAL-022', errorCode, 'error code for a batch one byte above the limit', {
      api: 'Produce',
    }).isError('MESSAGE_TOO_LARGE');
    await client.expectAlive();
  },
});
