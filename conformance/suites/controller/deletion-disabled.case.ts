import { defineCase } from '../../case.ts';
import { deleteTopics, existingTopics } from '../../testkit/admin/topics.ts';

export default defineCase({
  id: 'controller/deletion-disabled',
  why: 'An operator who forbids deletions must keep every topic, and the client must learn why.',
  checks: ['TOP-047'],
  needs: ['config'],
  config: { 'delete.topic.enable': 'false' },
  axes: { version: { api: 'DeleteTopics' } },

  async run({ client, expect, axis, topicName }) {
    const version = Number(axis.version);
    const names = [topicName('one'), topicName('two')];
    for (const name of names) await client.createTopic(name);
    const results = await deleteTopics(client, version, names);
    for (const name of names) {
      const errorCode = results.find((result) => result.name === name)?.errorCode;
      expect('TOP-047', errorCode, 'error code').isError(
        version < 3 ? 'INVALID_REQUEST' : 'TOPIC_DELETION_DISABLED',
      );
    }
    // A change that follows a deletion is applied after it.
    await client.createTopic(topicName('later'));
    expect('TOP-047', await existingTopics(client, names, names.length), 'topics afterwards').equals(names);
  },
});
