import { defineCase } from '../../case.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { applyQuotas, burstBytes, Traffic, trafficApis } from '../../testkit/security/quota-traffic.ts';
import { clientEntity, quotaEntry } from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/followers',
  why: 'A default for consumers must not stop replication.',
  checks: ['QTA-035'],
  apis: trafficApis,
  nodes: 2,
  // A default would slow down other clients.
  destructive: true,

  async run(context) {
    // Limit every consumer to one byte a second. A Produce with acks=all still succeeds, so the Fetch
    // requests of the follower are not throttled.
    const { client, cluster, expect } = context;
    const replicas = cluster.nodes.slice(0, 2);
    const traffic = await Traffic.open(context, { replicas });
    await untilInSync(client, traffic.topic, replicas);
    await applyQuotas(context, traffic, [quotaEntry(clientEntity(null), { consumer_byte_rate: 1 })]);

    for (const time of ['first', 'second']) {
      const { errorCode } = await client.produce(traffic.topic, 0, traffic.batch(burstBytes), { acks: -1 });
      expect('QTA-035', errorCode, `error code of the ${time} Produce with acks=all`)
        .isError('NONE')
        .orStop();
    }
  },
});
