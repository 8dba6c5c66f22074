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
import { clientEntity, quotaEntry } from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/defaults',
  why: 'A default must limit each client separately, and the quota of a client id must override it.',
  checks: ['QTA-012', 'QTA-014'],
  apis: trafficApis,
  // A default would slow down other clients.
  destructive: true,

  async run(context) {
    // Set a low default produce quota (client id `null`). It throttles each client id on its own, unless that
    // id has a produce quota itself. `overdraw` produces until a response is throttled.
    const { expect, topicName } = context;
    const [exempt, consumer] = [topicName('exempt'), topicName('consumer')];
    const traffic = await Traffic.open(context);
    await applyQuotas(context, traffic, [
      quotaEntry(clientEntity(exempt), { producer_byte_rate: 1_000_000 * quotaBytesPerSecond }),
      quotaEntry(clientEntity(consumer), { consumer_byte_rate: 1_000_000 * quotaBytesPerSecond }),
      produceQuota(null),
    ]);

    expect(
      'QTA-012.1',
      throttleTimeOf(await traffic.overdraw(topicName('any'))),
      'throttle time of a client id without a quota',
    )
      .atLeast(1)
      .orStop();
    expect(
      'QTA-014',
      throttleTimeOf(await traffic.produce(topicName('next'), smallBytes)),
      'throttle time of the next such client id',
    ).equals(0);
    expect(
      'QTA-012.2',
      throttleTimeOf(await traffic.produce(exempt, 2 * burstBytes)),
      'throttle time of a client id with a larger quota',
    ).equals(0);
    expect(
      'QTA-012.1',
      throttleTimeOf(await traffic.overdraw(consumer)),
      'throttle time of a client id with a quota for another key',
    ).atLeast(1);
  },
});
