import { apis } from '../../../spec/protocol/api-keys.ts';
import { defineCase } from '../../case.ts';
import { inEachVersion } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-api-versions',
  why: 'A client that connects again must not lose an API that it has used before.',
  checks: ['META-003'],

  async run(context) {
    // On a new connection, each version of ApiVersions must list all APIs that the first response has listed.
    const known = apis.filter(({ name }) => context.client.versions(name)).map(({ key }) => key);
    await inEachVersion(context, 'META-003', 'ApiVersions', {
      via: await context.client.connect(context.cluster.nodes[0]),
      isOnce: true,
      body: { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' },
      expected: {
        'apiKeys.apiKey': {
          because: `the keys of the first response: ${known.join(', ')}`,
          holds: (keys) => known.every((key) => keys.includes(key)),
        },
      },
    });
  },
});
