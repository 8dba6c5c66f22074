import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  alterQuotas,
  clientEntity,
  quotaApis,
  quotaEntry,
  untilQuotaDescribed,
} from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/alter',
  why: 'A tool must read back the quotas that it has set, and change one without the others.',
  checks: ['QTA-023', 'QTA-024', 'QTA-025'],
  apis: quotaApis,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const entity = clientEntity(topicName());
    const values = { producer_byte_rate: 1_234_567_890, consumer_byte_rate: 2_000_000 };

    const created = await alterQuotas(client, [quotaEntry(entity, values)]);
    expect
      .undeclared('PIPE-011', created, 'error codes of setting two keys', 'error')
      .equals([[NONE]])
      .orStop();
    await context.eachRequiredExample(cluster.nodes, async (node) => {
      const { found, wanted } = await untilQuotaDescribed(client, entity, values, await client.connect(node));
      expect('QTA-023.1', found, `quotas at broker ${node}`).equals(wanted).orStop();
    });

    const valid = quotaEntry(entity, { consumer_byte_rate: null });
    const invalid = quotaEntry(clientEntity(topicName('invalid')), { no_such_rate: 1 });
    const checked = await alterQuotas(client, [valid, invalid], { validateOnly: true });
    expect('QTA-025', checked, 'error codes with validate_only', 'error').equals([
      [NONE],
      ...(await alterQuotas(client, [invalid])),
    ]);

    // Changes apply in order. Once DescribeClientQuotas shows this one, it would also show a removal that the
    // validate_only request had wrongly made.
    const changed = await alterQuotas(client, [quotaEntry(entity, { producer_byte_rate: 5_000_000 })]);
    expect('QTA-024.1', changed, 'error codes of changing one key', 'error')
      .equals([[NONE]])
      .orStop();
    const after = await untilQuotaDescribed(client, entity, { ...values, producer_byte_rate: 5_000_000 });
    expect('QTA-025', after.found, 'quotas after validate_only and a change of the other key').equals(
      after.wanted,
    );

    await alterQuotas(client, [quotaEntry(entity, { ...values, producer_byte_rate: 6_000_000 })]);
    for (const time of ['first', 'second']) {
      const removed = await alterQuotas(client, [quotaEntry(entity, { producer_byte_rate: null })]);
      expect('QTA-024.2', removed, `error codes of removing a key for the ${time} time`, 'error').equals([
        [NONE],
      ]);
    }
    const left = await untilQuotaDescribed(client, entity, { consumer_byte_rate: values.consumer_byte_rate });
    expect('QTA-024.1', left.found, 'quotas after one key was removed').equals(left.wanted);
    await alterQuotas(client, [quotaEntry(entity, { consumer_byte_rate: null })]);
    expect(
      'QTA-024.3',
      (await untilQuotaDescribed(client, entity, {})).found,
      'quotas after both were removed',
    ).equals([]);
  },
});
