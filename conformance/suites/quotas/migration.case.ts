import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import { expectMetadataCopied, migrationEnabled, restartWith } from '../../testkit/admin/migration.ts';
import { trafficApis } from '../../testkit/security/quota-traffic.ts';
import { alterQuotas, clientEntity, quotaEntry, setQuotas } from '../../testkit/security/quotas.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'quotas/migration',
  why: 'Quotas must apply during the migration and after a rollback.',
  checks: ['QTA-033', 'MIG-023'],
  apis: trafficApis,
  since: '3.7',
  until: '4.0',
  controllers: 1,
  needs: ['zookeeper', 'migration'],
  destructive: true,

  async run(context) {
    // Set two quotas of one entity in ZooKeeper mode, begin the migration to KRaft, and change one of them.
    // The KRaft controller must write both back to ZooKeeper.
    const { client, cluster, expect, topicName } = context;
    const zookeeper = await ZooKeeper.open(context);
    const [user, clientId] = [topicName('user'), topicName('client')];
    const entity = { user, ...clientEntity(clientId) };
    await setQuotas(context, [
      quotaEntry(entity, { producer_byte_rate: 1_000_000, consumer_byte_rate: 2_000_000 }),
    ]);

    await cluster.start(cluster.controller!, migrationEnabled);
    for (const node of cluster.nodes) await restartWith(context, node, migrationEnabled);
    await expectMetadataCopied(context, zookeeper);

    // The controller writes all values of an entity, so the one that is not changed must have been copied.
    const change = async (): Promise<unknown[][]> =>
      await alterQuotas(client, [quotaEntry(entity, { producer_byte_rate: 3_000_000 })]);
    const codes = await client.eventually(change, ([found]) => found?.[0] === 0);
    expect('QTA-033', codes, 'error codes of a change during the migration', 'error')
      .equals([[NONE]])
      .orStop();
    const stored = await client.eventually(
      async () =>
        (jsonOf(await zookeeper.get(`/config/users/${user}/clients/${clientId}`)).config ?? {}) as Tree,
      (config) => Number(config.producer_byte_rate) === 3_000_000,
    );
    expect('QTA-033', Number(stored.producer_byte_rate), 'the changed quota in ZooKeeper').equals(3_000_000);
    expect('QTA-033', Number(stored.consumer_byte_rate), 'the other quota in ZooKeeper').equals(2_000_000);
  },
});
