import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/cut-short',
  why: 'An incomplete batch must not be stored, and the error code shows the reason.',
  checks: ['PRD-026', 'PRD-024'],
  axes: { version: { api: 'Produce', from: 3 } },
  minEvidence: { refused: 4 },

  async run(context) {
    // Send a batch that is cut at several points, and one whose length field is below the minimum of 14. Each
    // must be refused.
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const content = records(2, await wallClock(client));
    const good = batch(content);
    await context.eachExample([5, 16, 60, good.length - 1], async (size) => {
      const attempt = { what: `a batch cut after ${size} bytes`, version: Number(axis.version) };
      const result = await expectRefused(context, 'PRD-026', topic, good.slice(0, size), attempt);
      expect('PRD-024', result.errorCode, `error code for ${attempt.what}`, { api: 'Produce' }).isError(
        'INVALID_RECORD',
      );
    });
    const tiny = batch(content, { batchLength: 13 });
    const result = await invalidRequest(
      'PRD-024',
      'Produce',
      client.produce(topic, 0, tiny, { version: Number(axis.version) }),
    );
    expect('PRD-024', result.errorCode, 'error code for batch length 13').isError('CORRUPT_MESSAGE');
    await client.expectAlive();
  },
});
