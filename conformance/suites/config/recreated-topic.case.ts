import { defineCase } from '../../case.ts';
import { key, ofDeleted, recreateTopic, valueOfKey } from './recreation.ts';

export default defineCase({
  id: 'config/recreated-topic',
  why: 'Tests and tools empty a topic by deleting it and creating it again.',
  checks: ['CFG-053'],
  apis: { DescribeConfigs: 1, CreateTopics: 0, DeleteTopics: 0 },

  async run(context) {
    // Create a topic with retention.bytes (`key`), delete it, and create it again without settings. It must
    // not have the old value (`ofDeleted`).
    const value = await valueOfKey(context, await recreateTopic(context));
    context.expect('CFG-053', value, `${key} of the new topic`).notEquals(ofDeleted);
  },
});
