import { defineCase } from '../../case.ts';
import {
  alterQuotas,
  clientEntity,
  type Entity,
  entityText,
  quotaApis,
  quotaEntry,
} from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/value-limits',
  why: 'A quota value that does not fit its type would be silently truncated.',
  checks: ['QTA-036'],
  since: '3.9',
  apis: quotaApis,

  async run({ client, expect, topicName, eachExample }) {
    const own = clientEntity(topicName());
    // Reserved for documentation (RFC 5737, RFC 3849): no client has them.
    const [four, six] = [{ ip: '192.0.2.255' }, { ip: '2001:db8::1' }];
    // Entity, key, value and the expected error code: 0 is NONE, and 42 is INVALID_REQUEST.
    const rows: readonly (readonly [Entity, string, number, number])[] = [
      [own, 'producer_byte_rate', 2 ** 62, 0],
      [own, 'producer_byte_rate', 2 ** 64, 42],
      [own, 'consumer_byte_rate', 2 ** 62, 0],
      [own, 'consumer_byte_rate', 2 ** 64, 42],
      [own, 'request_percentage', 0.5, 0],
      [own, 'controller_mutation_rate', 0.5, 0],
      [four, 'connection_creation_rate', 2 ** 31 - 1, 0],
      [six, 'connection_creation_rate', 2 ** 31 - 1, 0],
      [{ ip: null }, 'connection_creation_rate', 2 ** 31 - 1, 0],
      [four, 'connection_creation_rate', 2 ** 31, 42],
      [four, 'connection_creation_rate', 1000.5, 42],
    ];
    await eachExample(rows, async ([entity, key, value, errorCode]) => {
      const codes = await alterQuotas(client, [quotaEntry(entity, { [key]: value })], { validateOnly: true });
      expect('QTA-036', codes, `error codes for ${key}=${value} of ${entityText(entity)}`, 'error').equals([
        [errorCode],
      ]);
    });
    await client.expectAlive();
  },
});
