import { defineCase } from '../../case.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, concat, flipBit, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/two-batches',
  why: 'The sequence check, the base offset and the error code of a partition refer to one batch.',
  checks: ['PRD-012', 'PRD-024'],
  axes: { version: { api: 'Produce', from: 3 } },
  minEvidence: { refused: 1 },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    const version = Number(axis.version);
    const [first, second] = [batch(records(2, now)), batch(records(3, now, 's'))];
    // A broker that appends batch by batch has stored the first one when it finds the damage.
    const seconds = { valid: second, damaged: flipBit(second, second.length - 2, 0) };

    await context.eachExample(Object.entries(seconds), async ([kind, bytes]) => {
      const what = `a batch and a ${kind} second one`;
      const result = await expectRefused(context, 'PRD-012', topic, concat(first, bytes), { what, version });
      if (bytes !== second) return;
      expect('PRD-024', result.errorCode, 'error code for two batches', { api: 'Produce' }).isError(
        'INVALID_RECORD',
      );
    });
    await client.expectAlive();
  },
});
