import { TOPIC_ALREADY_EXISTS } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { clientEntity, quotaEntry, setQuotas, waitForQuota } from '../../testkit/security/quotas.ts';
import { Mutations, mutationApis } from './mutations.ts';

const partitions = 3;
const roundingMs = 100;

export default defineCase({
  id: 'quotas/refused-topic',
  why: 'An admin client must be able to create its topic after waiting for the throttle time.',
  checks: ['QTA-017', 'QTA-020'],
  since: '3.5',
  apis: mutationApis,

  async run(context) {
    // Create topics until the mutation quota refuses one. That topic must not exist, and the same request
    // must succeed after the throttle time.
    const { client, expect, topicName } = context;
    const clientId = topicName('client');
    const values = { controller_mutation_rate: 0.5 };
    await setQuotas(context, [quotaEntry(clientEntity(clientId), values)]);
    await waitForQuota(client, clientEntity(clientId), values);
    const mutations = new Mutations(context, clientId);

    const { topic, errorCode, throttleMs } = await mutations.overdraw(partitions);
    expect('QTA-017', errorCode, 'error code above the quota').isError('THROTTLING_QUOTA_EXCEEDED').orStop();
    expect('QTA-017', throttleMs, 'throttle time of the refused topic').atLeast(1).orStop();

    await client.sleep(throttleMs + roundingMs);
    const again = await mutations.create(mutationApis.CreateTopics, topic, partitions);
    expect('QTA-017', again.errorCode, 'error code of the second attempt', 'error')
      .notEquals(TOPIC_ALREADY_EXISTS)
      .orStop();
    expect('QTA-020', again.errorCode, 'error code after the throttle time').isError('NONE');
  },
});
