import { defineCase } from '../../case.ts';
import { inEachVersion, onlyValues } from './response-fields.ts';

const unknown = 0;
/** One configuration of each type that topics have, with the number of that type. */
const types = {
  preallocate: 1,
  'compression.type': 2,
  'max.message.bytes': 3,
  'retention.ms': 5,
  'min.cleanable.dirty.ratio': 6,
  'cleanup.policy': 7,
};

export default defineCase({
  id: 'protocol/fields-config-types',
  why: 'A tool that validates input by a wrong type refuses valid values.',
  checks: ['RSP-025'],
  apis: { DescribeConfigs: 3 },

  async run(context) {
    // DescribeConfigs must give each of these configurations its type, or "unknown".
    const topic = context.topicName();
    await context.client.createTopic(topic);
    await context.eachExample(Object.entries(types), async ([name, type]) => {
      await inEachVersion(context, 'RSP-025', 'DescribeConfigs', {
        from: 3,
        body: { resources: [{ resourceType: 2, resourceName: topic, configurationKeys: [name] }] },
        expected: { 'results.configs.configType': onlyValues(type, unknown) },
      });
    });
  },
});
