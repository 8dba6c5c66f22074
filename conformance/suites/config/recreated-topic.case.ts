import { defineCase } from '../../case.ts';
import { valuesOf } from '../../testkit/admin/configs.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';

const key = 'retention.bytes';
/** No broker has this default. */
const ofDeleted = '2000000001';

export default defineCase({
  id: 'config/recreated-topic',
  why: 'Tests and tools empty a topic by deleting it and creating it again.',
  checks: ['CFG-053'],
  apis: { DescribeConfigs: 1, CreateTopics: 0, DeleteTopics: 0 },

  async run({ client, expect, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { subjectDefaults: true, configs: { [key]: ofDeleted } });
    await client.deleteTopic(topic);
    await waitForDeletion(client, topic);
    await client.createTopic(topic, { subjectDefaults: true });
    const values = await valuesOf(client, topic, [key]);
    expect('CFG-053', values[key], `${key} of the new topic`).notEquals(ofDeleted);
  },
});
