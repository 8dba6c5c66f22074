import { NOT_CONTROLLER, TOPIC_AUTHORIZATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { preparation } from '../../driver/waits.ts';
import { expectMetadataCopied, migrationEnabled, restartWith } from '../../testkit/admin/migration.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { errorOfCreation } from '../../testkit/cluster/zk-topics.ts';
import { Acls, aclApis, allow, filterFor, metadataErrorOf, valuesAt } from '../../testkit/security/acls.ts';

/**
 * The KRaft controller does not get the settings of the brokers, so it needs an authorizer of its own. The
 * brokers reach it without a login, as the anonymous user.
 */
const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

export default defineCase({
  id: 'authorization/migration',
  why: 'A migration that loses ACLs locks out every application, or lets in every user.',
  checks: ['ACL-028', 'MIG-023'],
  needs: ['acls', 'zookeeper', 'migration'],
  apis: aclApis,
  since: '3.7',
  until: '4.0',
  controllers: 1,
  destructive: true,

  async run(context) {
    // Create an ACL in ZooKeeper mode, and begin the migration to KRaft. The ACL still applies, its deletion
    // reaches ZooKeeper, and a new ACL takes effect.
    const { client, cluster, security, expect, topicName } = context;
    const [before, later] = [topicName('before'), topicName('later')];
    const ann = await security.user();
    const acls = new Acls(context);

    const zookeeper = await ZooKeeper.open(context);
    const copied = allow(ann, 'Describe', 'Topic', before);
    await acls.set(copied);
    await cluster.start(cluster.controller!, { ...migrationEnabled, ...authorizer });
    for (const node of cluster.nodes) await restartWith(context, node, migrationEnabled);
    const { offset } = await expectMetadataCopied(context, zookeeper);
    expect('ACL-028', offset, 'offset in /migration once a cluster with ACLs is copied').atLeast(1).orStop();
    // The controller decides from now on. It can delete only an ACL that it has copied.
    await client.waitFor(
      preparation('the KRaft controller to accept changes'),
      async () => await errorOfCreation(client, topicName('probe'), [cluster.nodes]),
      (errorCode) => errorCode !== NOT_CONTROLLER,
    );

    const errorOf = async (topic: string) => await metadataErrorOf(security.as(ann), topic);
    const useCopied = async (): Promise<void> => {
      expect('ACL-028', await errorOf(before), 'error code of Metadata with an Allow from before').isError(
        'UNKNOWN_TOPIC_OR_PARTITION',
      );
    };
    const deleteCopied = async (): Promise<void> => {
      const deleted = await client.call('DeleteAcls', {
        filters: [filterFor(copied)],
      });
      const names = valuesAt(deleted, 'filterResults.matchingAcls.resourceName');
      expect('ACL-028', names, 'ACLs that the controller deletes').equals([before]).orStop();
      const znode = await client.eventually(
        async () => await zookeeper.get(`/kafka-acl/Topic/${before}`),
        (found) => found === undefined,
      );
      expect('ACL-028', znode, 'znode of the deleted ACL').isAbsent();
    };
    const allowLater = async (): Promise<void> => {
      await client.call('CreateAcls', {
        creations: [allow(ann, 'Describe', 'Topic', later)],
      });
      const errorCode = await client.eventually(
        async () => await errorOf(later),
        (code) => code !== TOPIC_AUTHORIZATION_FAILED,
      );
      expect('ACL-028', errorCode, 'error code of Metadata with a later Allow').isError(
        'UNKNOWN_TOPIC_OR_PARTITION',
      );
    };
    await independently(context, useCopied, deleteCopied, allowLater);
  },
});
