import { defineCase } from '../../case.ts';
import {
  applyQuotas,
  produceQuota,
  quotaBytesPerSecond,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';

/** The shortest throttle time that decides the case. A busy machine alone could explain a shorter delay. */
const longMs = 5_000;

export default defineCase({
  id: 'quotas/early-response',
  why: 'A producer whose response is held back for the throttle time sends its records again.',
  checks: ['QTA-002'],
  apis: trafficApis,
  minEvidence: { 'long throttle times': 1 },

  async run(context) {
    // Produce 22 seconds' worth of the quota at once. The response must arrive before the throttle time in it
    // has passed.
    const { client, expect, evidence, topicName } = context;
    const clientId = topicName('client');
    const traffic = await Traffic.open(context);
    await applyQuotas(context, traffic, [produceQuota(clientId)]);

    const connection = await traffic.connect();
    const body = traffic.produceBody(22 * quotaBytesPerSecond);
    for (let tries = 0; tries < 3; tries++) {
      const sent = await client.now();
      const response = await connection.call('Produce', traffic.produceVersion, body, { clientId });
      const tookMs = (await client.now()).monotonicMs - sent.monotonicMs;
      if (throttleTimeOf(response) < longMs) {
        await client.sleep(throttleTimeOf(response));
        continue;
      }
      evidence('long throttle times');
      expect('QTA-002', tookMs, 'milliseconds until the throttled response', 'duration').atMost(
        throttleTimeOf(response) - 1,
      );
      return;
    }
  },
});
