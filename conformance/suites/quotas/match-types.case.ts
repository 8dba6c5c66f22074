import { defineCase } from '../../case.ts';
import {
  describeQuotas,
  matchAnyName,
  matchDefault,
  matchName,
  quotaApis,
  quotaFilter,
} from '../../testkit/security/quotas.ts';

const invalid = {
  'an empty type': quotaFilter('', matchAnyName),
  'match type 3': quotaFilter('user', 3),
  'match type 0 without a name': quotaFilter('user', matchName),
  'match type 1 with a name': quotaFilter('user', matchDefault, 'ann'),
  'match type 2 with a name': quotaFilter('user', matchAnyName, 'ann'),
};

export default defineCase({
  id: 'quotas/match-types',
  why: 'A component that contradicts itself must not look as if no quota were set.',
  checks: ['QTA-037'],
  since: '3.9',
  apis: quotaApis,

  async run({ client, expect, eachExample }) {
    await eachExample(Object.entries(invalid), async ([what, one]) => {
      expect('QTA-037', (await describeQuotas(client, [one])).errorCode, `error code for ${what}`).isError(
        'INVALID_REQUEST',
      );
    });
    await client.expectAlive();
  },
});
