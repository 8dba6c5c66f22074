import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import { expectMetadataCopied, migrationEnabled, restartWith } from '../../testkit/admin/migration.ts';
import {
  alterCredentials,
  credentialDeletion,
  credentialUpsertion,
} from '../../testkit/security/scram-credentials.ts';
import type { Tree } from '../../wire/tree.ts';

const mechanism = 'SCRAM-SHA-256';

export default defineCase({
  id: 'authentication/migration',
  why: 'Users must be able to log in during the migration, and after a rollback.',
  checks: ['AUN-042', 'MIG-023'],
  apis: { AlterUserScramCredentials: 0 },
  since: '3.7',
  until: '4.0',
  controllers: 1,
  needs: ['zookeeper', 'migration'],
  destructive: true,

  async run(context) {
    // Create a SCRAM user in ZooKeeper mode, and begin the migration to KRaft. Then add another user and
    // delete the first. The KRaft controller must write both changes to ZooKeeper too.
    const { client, cluster, expect, topicName } = context;
    const zookeeper = await ZooKeeper.open(context);
    const [old, added] = [topicName('old'), topicName('added')];
    await alterCredentials(client, [credentialUpsertion(old, mechanism, 'secret')]);

    await cluster.start(cluster.controller!, migrationEnabled);
    for (const node of cluster.nodes) await restartWith(context, node, migrationEnabled);
    await expectMetadataCopied(context, zookeeper);

    const add = () => alterCredentials(client, [credentialUpsertion(added, mechanism, 'secret')]);
    await client.waitFor(
      promised('AUN-042', 'a new credential to be accepted during the migration'),
      add,
      (codes) => codes[added]?.[0] === 0,
    );
    // The controller deletes only a credential that it has.
    const codes = await alterCredentials(client, [], [credentialDeletion(old, mechanism)]);
    expect('AUN-042', codes, 'results of the deletion during the migration', 'error').equals({
      [old]: [NONE],
    });

    const isStored = async (user: string): Promise<boolean> =>
      mechanism in ((jsonOf(await zookeeper.get(`/config/users/${user}`)).config ?? {}) as Tree);
    const look = async () => ({ old: await isStored(old), added: await isStored(added) });
    const stored = await client.eventually(look, (found) => found.added && !found.old);
    expect('AUN-042', stored, 'credentials in ZooKeeper').equals({ old: false, added: true });
  },
});
