import { defineCase } from '../../case.ts';
import {
  burstBytes,
  firstPartition,
  isThrottled,
  produceQuota,
  quotaBytesPerSecond,
  smallBytes,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';
import { clientEntity, quotaEntry, setQuotas, waitForQuota } from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/produce',
  why: 'A producer above its quota must not lose records or slow down other clients.',
  checks: ['QTA-001', 'QTA-006', 'QTA-034'],
  apis: trafficApis,

  async run(context) {
    // Two client ids have the same quota, and `limited` exceeds it (`overdraw`). Its records are stored all
    // the same, its other connections are throttled too, and `other` is not. Removing the quota ends the
    // throttling.
    const { client, expect, topicName } = context;
    const [limited, other] = [topicName('limited'), topicName('other')];
    const traffic = await Traffic.open(context);
    await setQuotas(context, [produceQuota(limited), produceQuota(other)]);
    await waitForQuota(
      client,
      clientEntity(limited),
      { producer_byte_rate: quotaBytesPerSecond },
      await traffic.connect(),
    );

    const throttled = await traffic.overdraw(limited);
    expect('QTA-001.1', throttleTimeOf(throttled), 'throttle time above the quota').atLeast(1).orStop();
    const { errorCode, baseOffset } = firstPartition(throttled) ?? {};
    expect('QTA-001.2', errorCode, 'error code of the throttled Produce').isError('NONE').orStop();
    const next = await client.store(traffic.topic, 0, traffic.batch(smallBytes));
    expect('QTA-001.2', baseOffset, 'base offset of the throttled Produce').equals(next.baseOffset - 1n);

    const apart = await traffic.produce(other, smallBytes);
    expect('QTA-006.2', throttleTimeOf(apart), 'throttle time of another client id').equals(0);
    // On a slow machine the excess may have passed before the second connection is open.
    let shared = await traffic.produce(limited, smallBytes);
    for (let tries = 1; tries < 3 && !isThrottled(shared); tries++) {
      await traffic.overdraw(limited);
      shared = await traffic.produce(limited, smallBytes);
    }
    expect(
      'QTA-006.1',
      throttleTimeOf(shared),
      'throttle time of a small Produce on another connection',
    ).atLeast(1);

    await setQuotas(context, [quotaEntry(clientEntity(limited), { producer_byte_rate: null })]);
    const free = await traffic.untilFree(limited, burstBytes);
    expect('QTA-034', throttleTimeOf(free), 'throttle time after the quota was removed').equals(0);
  },
});
