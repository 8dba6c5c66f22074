import { defineCase } from '../../case.ts';
import type { Component } from '../../testkit/security/quotas.ts';
import { describeQuotas, matchAnyName, quotaApis, quotaFilter } from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/invalid-filters',
  why: 'A filter that cannot match must not look as if no quota were set.',
  checks: ['QTA-030'],
  apis: quotaApis,

  async run(context) {
    const { client, expect } = context;
    const anyOf = (type: string): Component => quotaFilter(type, matchAnyName);
    const filters = [
      ['an unknown type', [anyOf('no-such-type')], 'UNSUPPORTED_VERSION'],
      ['a type twice', [anyOf('user'), anyOf('user')], 'INVALID_REQUEST'],
      ['ip with user', [anyOf('ip'), anyOf('user')], 'INVALID_REQUEST'],
    ] as const;
    await context.eachExample(filters, async ([name, components, error]) => {
      const { errorCode, entries } = await describeQuotas(client, components);
      expect('QTA-030', errorCode, `error code for ${name}`).isError(error);
      expect('QTA-030', entries, `entries for ${name}`).equals(null);
    });
    await client.expectAlive();
  },
});
