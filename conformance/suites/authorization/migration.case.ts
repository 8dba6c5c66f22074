import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/zookeeper.ts';
import { migrates, restartWith, untilCopied } from '../support/migration.ts';
import { eventually } from '../support/replicas.ts';
import { errorOfCreation } from '../support/zk-topics.ts';
import { Acls, aclApis, allow, describeError, filterFor, valuesAt } from './acls.ts';

export default defineCase({
  id: 'authorization/migration',
  why: 'A migration that loses ACLs locks out every application, or lets in every user.',
  checks: ['ACL-028'],
  needs: ['acls', 'zookeeper', 'migration'],
  apis: aclApis,
  since: '3.7',
  until: '4.0',
  controllers: 1,
  destructive: true,

  async run(context) {
    const { client, cluster, security, expect, topicName } = context;
    const [before, later] = [topicName('before'), topicName('later')];
    const ann = await security.user();
    const acls = new Acls(context);

    const zookeeper = await ZooKeeper.open(context);
    const copied = allow(ann, 'Describe', 'Topic', before);
    await acls.set(copied);
    await cluster.start(cluster.controller!, migrates);
    for (const node of cluster.nodes) await restartWith(context, node, migrates);
    await untilCopied({ client, zookeeper });
    // The controller decides from now on. It can delete only an ACL that it has copied.
    await eventually(
      client,
      async () => await errorOfCreation(client, topicName('probe'), [cluster.nodes]),
      (errorCode) => errorCode !== 41,
    );
    await acls.set(copied, allow(ann, 'Describe', 'Topic', later));
    expect(
      'ACL-028',
      await describeError(security.as(ann), before),
      'error code of Metadata with an Allow from before',
    ).equals(3);
    expect(
      'ACL-028',
      await acls.soon(async () => await describeError(security.as(ann), later), 3),
      'error code of Metadata with a later Allow',
    ).equals(3);
    const deleted = await client.request('DeleteAcls', client.version('DeleteAcls'), {
      filters: [filterFor(copied)],
    });
    expect(
      'ACL-028',
      valuesAt(deleted, 'filterResults.matchingAcls.resourceName'),
      'ACLs that the controller deletes',
    ).equals([before]);
    const znode = await eventually(
      client,
      async () => await zookeeper.get(`/kafka-acl/Topic/${before}`),
      (found) => found === undefined,
    );
    expect('ACL-028', znode, 'znode of the deleted ACL').equals(undefined);
  },
});
