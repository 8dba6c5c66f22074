import { REQUEST_TIMED_OUT } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { existingTopics, newTopic, sendCreateTopics } from '../../testkit/admin/topics.ts';

export default defineCase({
  id: 'controller/timed-out',
  why: 'A request with a timeout of 0 gets an error, and its topic is not created later.',
  checks: ['TOP-028'],
  axes: { timeoutMs: [0, -1], version: { api: 'CreateTopics' } },

  async run({ client, expect, axis, topicName }) {
    const name = topicName();
    const timeoutMs = Number(axis.timeoutMs);
    const results = await sendCreateTopics(client, Number(axis.version), [newTopic(name)], { timeoutMs });
    const codes = results.map((row) => row.errorCode);
    expect('TOP-028', codes, `error codes with a timeout of ${timeoutMs} ms`, 'error').equals([
      REQUEST_TIMED_OUT,
    ]);
    await client.sleep(300);
    expect('TOP-028', await existingTopics(client, [name], 0), 'topics that exist afterwards').equals([]);
  },
});
