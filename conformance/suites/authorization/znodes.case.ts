import { TOPIC_AUTHORIZATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import { Acls, aclApis, allow, filterFor, metadataErrorOf, prefixed } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/znodes',
  why: 'Brokers of different products in one cluster must enforce the same ACLs.',
  checks: ['ACL-027'],
  needs: ['acls', 'zookeeper'],
  apis: aclApis,
  until: '4.0',

  async run(context) {
    // ACLs that the broker creates appear in their znodes, and go with their deletion. An ACL that the case
    // writes to ZooKeeper with a change notification, as another broker would, takes effect.
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    const ann = await security.user();
    const acls = new Acls(context);

    const zookeeper = await ZooKeeper.open(context);
    await acls.set(
      allow(ann, 'Describe', 'Topic', topic),
      prefixed(allow(ann, 'Describe', 'TransactionalId', topic)),
    );
    const stored = {
      version: 1,
      acls: [{ principal: ann.principal, permissionType: 'Allow', operation: 'Describe', host: '*' }],
    };
    const paths = [`/kafka-acl/Topic/${topic}`, `/kafka-acl-extended/prefixed/TransactionalId/${topic}`];
    for (const path of paths)
      expect('ACL-027', jsonOf(await zookeeper.get(path)), `data of ${path}`).equals(stored);
    await acls.set();
    for (const path of paths) expect('ACL-027', await zookeeper.get(path), `${path} without ACLs`).isAbsent();

    const other = topicName('other');
    await zookeeper.change(
      { create: `/kafka-acl/Topic/${other}`, data: JSON.stringify(stored) },
      { create: '/kafka-acl-changes/acl_changes_', data: `TOPIC:${other}`, isSequential: true },
    );
    const errorCode = await client.eventually(
      async () => await metadataErrorOf(security.as(ann), other),
      (code) => code !== TOPIC_AUTHORIZATION_FAILED,
    );
    expect('ACL-027', errorCode, 'error code of Metadata after another node has stored an Allow').isError(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );
    await client.call('DeleteAcls', {
      filters: [filterFor(allow(ann, 'Describe', 'Topic', other))],
    });
  },
});
