import { defineCase } from '../../case.ts';
import {
  applyQuotas,
  produceQuota,
  smallBytes,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';

const leastMs = 1_000;
const mostPercent = 75;

export default defineCase({
  id: 'quotas/waited',
  why: 'A client that waits for its throttle time must not be made to wait for it again.',
  checks: ['QTA-007'],
  apis: trafficApis,
  minEvidence: { 'throttle times waited for': 1 },

  async run(context) {
    // Exceed the quota, sleep for the throttle time, and send a small Produce on the same connection. Its
    // response must not be delayed by another throttle time.
    const { client, expect, evidence, topicName } = context;
    const clientId = topicName('client');
    const traffic = await Traffic.open(context);
    await applyQuotas(context, traffic, [produceQuota(clientId)]);
    const connection = await traffic.connect();

    // The delay in percent of the throttle time. A busy machine may add to one of them, but not to all.
    const delays: number[] = [];
    for (let tries = 0; tries < 4 && delays.every((percent) => percent > mostPercent); tries++) {
      const throttleMs = throttleTimeOf(await traffic.overdraw(clientId, connection));
      await client.sleep(throttleMs);
      if (throttleMs < leastMs) continue;
      const sent = await client.now();
      const next = await traffic.produce(clientId, smallBytes, connection);
      delays.push(Math.round((100 * ((await client.now()).monotonicMs - sent.monotonicMs)) / throttleMs));
      if (delays.at(-1)! > mostPercent) await client.sleep(throttleTimeOf(next));
    }
    if (delays.length === 0) return;
    evidence('throttle times waited for');
    expect(
      'QTA-007',
      Math.min(...delays),
      'delay of the next request, in percent of the throttle time',
      'duration',
    ).atMost(mostPercent);
  },
});
