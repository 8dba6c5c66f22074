import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { isThrottled, throttleTimeOf } from '../../testkit/security/quota-traffic.ts';
import { clientEntity, quotaApis, quotaEntry, setQuotas } from '../../testkit/security/quotas.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'quotas/request-time',
  why: 'Small requests must be throttled too, but never for long.',
  checks: ['QTA-015', 'QTA-016'],
  apis: { ...quotaApis, Metadata: 6 },

  async run(context) {
    // With a tiny request_percentage even Metadata is throttled. It is still answered in full, and the
    // throttle time is at most one quota window.
    const { client, expect, topicName } = context;
    const clientId = topicName('client');
    const windowMs = Number((await brokerSetting(context, 'quota.window.size.seconds')) ?? 1) * 1_000;
    await setQuotas(context, [quotaEntry(clientEntity(clientId), { request_percentage: 0.000_01 })]);

    const ask = async (): Promise<Tree> => {
      const connection = await client.connect();
      const response = await connection.call(
        'Metadata',
        client.version('Metadata', 9),
        { topics: [] },
        { clientId },
      );
      await connection.close();
      return response;
    };
    const throttled = await client.eventually(ask, isThrottled);
    expect('QTA-015', throttleTimeOf(throttled), 'throttle time of Metadata').atLeast(1).orStop();
    expect('QTA-015', asList(throttled.brokers).length, 'brokers in the throttled response').atLeast(1);
    expect('QTA-016', throttleTimeOf(throttled), 'throttle time far above the quota').atMost(windowMs);
  },
});
