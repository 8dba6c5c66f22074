import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { expectFields, expectFieldsInVersion } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-updated-feature',
  why: 'Up to version 1 an administrator waits for a result for each feature that it has named.',
  checks: ['RSP-001', 'RSP-002'],
  apis: { ApiVersions: 3 },
  axes: { version: { api: 'UpdateFeatures', from: 1, to: 1 } },

  async run(context) {
    const { client, untestable } = context;
    const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
    const { finalizedFeatures = [] } = await client.call('ApiVersions', 3, software);
    const feature = 'metadata.version';
    const current = finalizedFeatures.find(({ name }) => name === feature);
    const { maxVersionLevel } = current ?? untestable(`the subject has no feature ${feature}`);
    const featureUpdates = [{ feature, maxVersionLevel: maxVersionLevel!, upgradeType: 1 }];
    const answer = await expectFieldsInVersion(context, 'RSP-001', ['UpdateFeatures', 1], {
      body: { timeoutMs: 30_000, validateOnly: true, featureUpdates },
      expected: { 'results.feature': [feature] },
    });
    expectFields(context, 'RSP-002', ['UpdateFeatures', 1], answer, {
      errorCode: [NONE],
      'results.errorCode': [NONE],
    });
  },
});
