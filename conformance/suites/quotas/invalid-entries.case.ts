import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import {
  alterQuotas,
  clientEntity,
  quotaApis,
  quotaEntry,
  untilQuotaDescribed,
} from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/invalid-entries',
  why: 'A misspelt quota must not look as if it were set.',
  checks: ['QTA-026'],
  apis: quotaApis,

  async run(context) {
    const { client, expect, topicName } = context;
    const [valid, misspelt] = [clientEntity(topicName('valid')), clientEntity(topicName('misspelt'))];
    const values = { producer_byte_rate: 1_000_000 };
    const invalid = {
      'an unknown key': quotaEntry(misspelt, { ...values, producer_bytes_rate: 1_000_000 }),
      'an unknown entity type': quotaEntry({ 'no-such-type': topicName() }, values),
    };
    const codes = await invalidRequest(
      'QTA-026',
      'AlterClientQuotas',
      alterQuotas(client, [...Object.values(invalid), quotaEntry(valid, values)]),
    );
    for (const [at, name] of Object.keys(invalid).entries())
      expect('QTA-026.1', codes[at], `error codes for ${name}`, 'error').holds(
        (found: unknown[]) => found.length === 1 && found[0] !== 0,
        'one error',
      );
    expect('QTA-026.2', codes.at(-1), 'error codes of the valid entry', 'error').equals([NONE]).orStop();
    const { found, wanted } = await untilQuotaDescribed(client, valid, values);
    expect('QTA-026.2', found, 'quotas of the valid entry', { trigger: 'ordinary' }).equals(wanted);
    expect(
      'QTA-026.1',
      (await untilQuotaDescribed(client, misspelt, {})).found,
      'quotas of the entry with an unknown key',
    ).equals([]);
    await client.expectAlive();
  },
});
