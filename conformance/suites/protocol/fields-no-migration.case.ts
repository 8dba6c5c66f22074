import { defineCase } from '../../case.ts';
import { inEachVersion } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-no-migration',
  why: 'The flag indicates that a node is ready to migrate from ZooKeeper.',
  checks: ['RSP-021'],
  apis: { ApiVersions: 3 },

  async run(context) {
    await inEachVersion(context, 'RSP-021', 'ApiVersions', {
      body: { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' },
      expected: { zkMigrationReady: [false] },
    });
  },
});
