import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';
import { fieldValues, inEachVersion } from './response-fields.ts';

const hasRightFlags = ({ name, value, isSensitive, readOnly }: Tree, canChange: boolean): boolean =>
  !(isSensitive && value !== null) && !(readOnly && canChange && name === 'retention.ms');

export default defineCase({
  id: 'protocol/fields-plain-config',
  why: 'Tools hide the value of a sensitive configuration, and do not offer to change a read-only one.',
  checks: ['RSP-018'],
  apis: { DescribeConfigs: 0 },

  async run(context) {
    // Describe a topic. No configuration with a visible value may be marked as sensitive, and retention.ms
    // must not be marked as read-only if the case could change it.
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const resource = { resourceType: 2, resourceName: topic };
    const api = ['IncrementalAlterConfigs', 'AlterConfigs'].find((each) => client.versions(each));
    const resources = [{ ...resource, configs: [{ name: 'retention.ms', value: '123456789' }] }];
    const changed = api && (await client.request(api, client.version(api), { resources }));
    const canChange = !!changed && fieldValues(changed, 'responses.errorCode')[0] === NONE;
    await inEachVersion(context, 'RSP-018', 'DescribeConfigs', {
      body: { resources: [{ ...resource, configurationKeys: null }] },
      expected: {
        'results.configs': {
          because: `no value of a sensitive configuration${canChange ? ', and retention.ms is not read-only' : ''}`,
          holds: (configs) =>
            (configs as readonly Tree[]).every((config) => hasRightFlags(config, canChange)),
        },
      },
    });
  },
});
