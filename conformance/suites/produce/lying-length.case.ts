import { defineCase } from '../../case.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const lies = [-2_147_483_648, -1, 0, 13, 14, 20, 38, 39, 48, 2_147_483_647];

export default defineCase({
  id: 'produce/lying-length',
  why: 'The batch length is not covered by the checksum, and it is the only way to find the next batch.',
  checks: ['PRD-026'],
  minEvidence: { refused: 11 },

  async run(context) {
    // Send a valid batch with wrong values in its length field. Each must be refused.
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const content = records(2, await wallClock(client));
    // The length counts the bytes after the base offset (8) and the length field (4).
    const correct = batch(content).length - 12;
    await context.eachExample([...lies, correct + 1], async (length) => {
      const bytes = batch(content, { batchLength: length });
      await expectRefused(context, 'PRD-026', topic, bytes, { what: `batch length ${length}` });
    });
    await client.expectAlive();
  },
});
