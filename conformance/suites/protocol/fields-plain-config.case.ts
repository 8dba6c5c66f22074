import { defineCase } from '../../case.ts';
import { inEachVersion, only } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-plain-config',
  why: 'Tools hide the value of a sensitive configuration, and do not offer to change a read-only one.',
  checks: ['RSP-018'],
  apis: { DescribeConfigs: 0 },

  async run(context) {
    const topic = context.topicName();
    await context.client.createTopic(topic);
    await inEachVersion(context, 'RSP-018', 'DescribeConfigs', {
      body: { resources: [{ resourceType: 2, resourceName: topic, configurationKeys: ['retention.ms'] }] },
      expected: { 'results.configs.readOnly': only(false), 'results.configs.isSensitive': only(false) },
    });
  },
});
