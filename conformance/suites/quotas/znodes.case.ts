import { defineCase } from '../../case.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import {
  quotaBytesPerSecond,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';
import { clientEntity, quotaEntry, setQuotas } from '../../testkit/security/quotas.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'quotas/znodes',
  why: 'Brokers of different products must find the same quotas in ZooKeeper.',
  checks: ['QTA-032'],
  apis: trafficApis,
  until: '4.0',
  needs: ['zookeeper'],

  async run(context) {
    // Quotas that AlterClientQuotas sets must appear in the znodes under /config, with percent-encoded names.
    // Then the case writes such a znode and its change notification itself, and the broker must apply it.
    const { expect, topicName } = context;
    const zookeeper = await ZooKeeper.open(context);
    const name = topicName();
    const [given, encoded] = [`${name} a/b*`, `${name}%20a%2Fb%2A`];
    const places = [
      [clientEntity(given), `/config/clients/${encoded}`],
      [{ user: given }, `/config/users/${encoded}`],
      [{ user: given, ...clientEntity(null) }, `/config/users/${encoded}/clients/<default>`],
    ] as const;
    await context.eachRequiredExample(places, async ([entity, path]) => {
      await setQuotas(context, [
        quotaEntry(entity, { producer_byte_rate: 20_000_000, request_percentage: 12.5 }),
      ]);
      const wanted = { producer_byte_rate: '20000000', request_percentage: '12.5' };
      expect('QTA-032', jsonOf(await zookeeper.get(path)).config, `settings in ${path}`).equals(wanted);
    });

    const traffic = await Traffic.open(context);
    const clientId = topicName('written');
    const path = `/config/clients/${clientId}`;
    const settings = (config: Tree): string => JSON.stringify({ version: 1, config });
    const change = JSON.stringify({ version: 2, entity_path: `clients/${clientId}` });
    const announce = { create: '/config/changes/config_change_', data: change, isSequential: true };
    await zookeeper.change(
      { create: path, data: settings({ producer_byte_rate: String(quotaBytesPerSecond) }) },
      announce,
    );
    const throttled = await traffic.overdraw(clientId);
    await zookeeper.change({ delete: path }, announce);
    expect(
      'QTA-032',
      throttleTimeOf(throttled),
      'throttle time above a quota that another node has written',
    ).atLeast(1);
  },
});
