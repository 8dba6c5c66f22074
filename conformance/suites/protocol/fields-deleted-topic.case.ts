import { defineCase } from '../../case.ts';
import { expectFieldsInVersion, onlyValues } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-deleted-topic',
  why: 'An admin client waits for the result with the name or id that it used in the request.',
  checks: ['RSP-001'],
  axes: { version: { api: 'DeleteTopics' } },

  async run(context) {
    const { client, axis, topicName } = context;
    const version = Number(axis.version);
    const [name, other] = [topicName('by-name'), topicName('by-id')];
    await client.createTopic(name);
    await expectFieldsInVersion(context, 'RSP-001', ['DeleteTopics', version], {
      isOnce: true,
      body: { topicNames: [name], topics: [{ name }], timeoutMs: 30_000 },
      expected: { 'responses.name': [name] },
    });
    if (version < 6) return;
    const { topicId } = await client.createTopic(other);
    await expectFieldsInVersion(context, 'RSP-001', ['DeleteTopics', version], {
      isOnce: true,
      body: { topics: [{ name: null, topicId }], timeoutMs: 30_000 },
      expected: { 'responses.topicId': [topicId], 'responses.name': onlyValues(other, null) },
    });
  },
});
