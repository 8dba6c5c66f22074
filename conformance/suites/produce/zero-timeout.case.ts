/**
 * Sends Produce with acks=all and a timeout of 0 or −1 to the only replica. Nothing is left to wait for, so
 * it succeeds.
 */
import { defineCase } from '../../case.ts';
import { expectAppended, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/zero-timeout',
  why: 'The broker checks the condition once before it starts to wait.',
  checks: ['PRD-019'],
  axes: { timeoutMs: [0, -1] },
  minEvidence: { appended: 1 },

  async run(context) {
    const { client, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const bytes = batch(records(1, await wallClock(client)));
    const timeoutMs = Number(axis.timeoutMs);
    await expectAppended(context, 'PRD-019', topic, bytes, {
      what: `acks=−1, timeout ${timeoutMs}`,
      acks: -1,
      timeoutMs,
    });
  },
});
