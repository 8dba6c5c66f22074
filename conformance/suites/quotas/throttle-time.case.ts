import { defineCase } from '../../case.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import {
  applyQuotas,
  produceQuota,
  quotaBytesPerSecond,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';
import { encodeRequest } from '../../wire/request.ts';

export default defineCase({
  id: 'quotas/throttle-time',
  why: 'Operators choose a quota by the burst that it permits.',
  checks: ['QTA-005'],
  apis: trafficApis,

  async run(context) {
    // A new client may send the bytes of all quota windows but one at once. Each request is the first of its
    // client id, so its throttle time follows from its size. The third goes to a missing partition, and its
    // bytes count all the same.
    const { expect, topicName } = context;
    const traffic = await Traffic.open(context);
    const windows = Number((await brokerSetting(context, 'quota.window.num')) ?? 11);
    const windowSeconds = Number((await brokerSetting(context, 'quota.window.size.seconds')) ?? 1);
    const freeSeconds = (windows - 1) * windowSeconds;
    const requests = [
      { clientId: topicName('below'), body: traffic.produceBody((freeSeconds * quotaBytesPerSecond) / 2) },
      { clientId: topicName('above'), body: traffic.produceBody(freeSeconds * quotaBytesPerSecond + 2_345) },
      {
        clientId: topicName('refused'),
        body: traffic.produceBody(freeSeconds * quotaBytesPerSecond + 567, { partition: 7 }),
      },
    ];
    await applyQuotas(
      context,
      traffic,
      requests.map(({ clientId }) => produceQuota(clientId)),
    );

    await context.eachExample(requests, async ({ clientId, body }) => {
      const { length } = encodeRequest('Produce', traffic.produceVersion, body, {
        correlationId: 1,
        clientId,
      });
      const wantedMs = Math.max(0, Math.round((length / quotaBytesPerSecond - freeSeconds) * 1_000));
      const response = await traffic.request(clientId, 'Produce', traffic.produceVersion, body);
      expect('QTA-005', throttleTimeOf(response), `throttle time of ${length} bytes`).holds(
        (ms: number) => Math.abs(ms - wantedMs) <= 1,
        `${wantedMs} ms`,
      );
    });
  },
});
