import { defineCase } from '../../case.ts';
import { readRecreatedSetting, recreatedSetting, recreateTopic, valueInDeletedTopic } from './recreation.ts';

export default defineCase({
  id: 'config/recreated-topic',
  why: 'Tests and tools empty a topic by deleting it and creating it again.',
  checks: ['CFG-053'],
  apis: { DescribeConfigs: 1, CreateTopics: 0, DeleteTopics: 0 },

  async run(context) {
    // Create a topic with retention.bytes, delete it, and create it again without settings. It must
    // not have the old value.
    const value = await readRecreatedSetting(context, await recreateTopic(context));
    context.expect('CFG-053', value, `${recreatedSetting} of the new topic`).notEquals(valueInDeletedTopic);
  },
});
