import { INVALID_REQUEST } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { QuotaEntry } from '../../testkit/security/quotas.ts';
import { alterQuotas, clientEntity, quotaApis, quotaEntry } from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/invalid-values',
  why: 'A quota that cannot be applied must be refused.',
  checks: ['QTA-027'],
  since: '3.5',
  apis: quotaApis,

  async run(context) {
    const { client, expect, topicName } = context;
    const entity = clientEntity(topicName());
    const valid = quotaEntry(entity, { producer_byte_rate: 1_000_000 });
    // Reserved for documentation (RFC 5737): no client has it.
    const address = { ip: '192.0.2.1' };
    const requests: Record<string, QuotaEntry[]> = {
      'a value of 0': [quotaEntry(entity, { request_percentage: 0 })],
      'a negative value': [quotaEntry(entity, { consumer_byte_rate: -1 })],
      'a fraction of a byte': [quotaEntry(entity, { producer_byte_rate: 1_000_000.5 })],
      'an unknown key': [quotaEntry(entity, { no_such_rate: 1 })],
      'a key of addresses': [quotaEntry(entity, { connection_creation_rate: 1 })],

      'a key twice': [{ ...valid, ops: [...valid.ops, ...valid.ops] }],

      'an address with a client id': [quotaEntry({ ...address, ...entity }, { connection_creation_rate: 1 })],
      'an entity twice': [valid, valid],
    };
    await context.eachExample(Object.entries(requests), async ([name, entries]) => {
      expect('QTA-027', (await alterQuotas(client, entries))[0], `error codes for ${name}`, 'error').equals([
        INVALID_REQUEST,
      ]);
    });
    // Other cases may share these entities, so they are sent with validate_only.
    const foreign = {
      'a key of clients': quotaEntry(address, { producer_byte_rate: 1 }),
      'an empty name': quotaEntry(clientEntity(''), { producer_byte_rate: 1 }),
      'an empty entity': quotaEntry({}, { producer_byte_rate: 1 }),
    };
    await context.eachExample(Object.entries(foreign), async ([name, entry]) => {
      expect(
        'QTA-027',
        await alterQuotas(client, [entry], { validateOnly: true }),
        `error codes for ${name}`,
        'error',
      ).equals([[INVALID_REQUEST]]);
    });
    await client.expectAlive();
  },
});
