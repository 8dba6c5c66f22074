import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  alterQuotas,
  clientEntity,
  quotaApis,
  quotaEntry,
  untilQuotaDescribed,
} from '../../testkit/security/quotas.ts';

const values = { producer_byte_rate: 1_234_567_890 };

export default defineCase({
  id: 'quotas/entity-name',
  why: 'A broker that escapes the name of an entity in its store must return it as it was given.',
  checks: ['QTA-023'],
  apis: quotaApis,

  async run({ client, expect, topicName, untestable }) {
    const plain = clientEntity(topicName());
    await alterQuotas(client, [quotaEntry(plain, values)]);
    if ((await untilQuotaDescribed(client, plain, values)).found.length === 0)
      untestable('the subject does not describe even the quota of a plain name');

    const entity = clientEntity(`${topicName()} a/b%2F+*<default>ü`);
    const codes = await alterQuotas(client, [quotaEntry(entity, values)]);
    expect('QTA-023.2', codes, 'error codes for a name with special characters', 'error')
      .equals([[NONE]])
      .orStop();
    const { found, wanted } = await untilQuotaDescribed(client, entity, values);
    expect('QTA-023.2', found, 'quotas of a name with special characters').equals(wanted);
  },
});
