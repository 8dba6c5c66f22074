import { defineCase } from '../../case.ts';
import {
  applyQuotas,
  burstBytes,
  produceQuota,
  quotaBytesPerSecond,
  smallBytes,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';
import { clientEntity, quotaEntry, setQuotas, untilQuotaDescribed } from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/restart',
  why: 'Quotas are needed most when all clients catch up after a restart.',
  checks: ['QTA-031'],
  apis: trafficApis,
  needs: ['restart'],
  destructive: true,
  sharesFaults: true,

  async run(context) {
    // Set two produce quotas, remove one, and restart the leader. Only the remaining one throttles
    // afterwards.
    const { client, cluster, expect, topicName } = context;
    const [kept, removed] = [topicName('kept'), topicName('removed')];
    const before = await Traffic.open(context);
    await setQuotas(context, [produceQuota(kept), produceQuota(removed)]);
    await applyQuotas(context, before, [quotaEntry(clientEntity(removed), { producer_byte_rate: null })]);

    await cluster.restart(await client.leaderOf(before.topic), 'clean');
    await client.store(before.topic, 0, before.batch(smallBytes));
    const traffic = await Traffic.to(client, before.topic);
    const { found, wanted } = await untilQuotaDescribed(
      client,
      clientEntity(kept),
      { producer_byte_rate: quotaBytesPerSecond },
      await traffic.connect(),
    );
    expect('QTA-031', found, 'quotas after the restart').equals(wanted);
    expect('QTA-031', throttleTimeOf(await traffic.overdraw(kept)), 'throttle time above the quota').atLeast(
      1,
    );
    expect(
      'QTA-031',
      throttleTimeOf(await traffic.produce(removed, 2 * burstBytes)),
      'throttle time above the removed quota',
    ).equals(0);
  },
});
