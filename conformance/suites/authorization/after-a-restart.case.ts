import {
  TOPIC_AUTHORIZATION_FAILED,
  UNKNOWN_TOPIC_OR_PARTITION,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { metadataRequest, topicNamed } from '../../testkit/cluster/metadata.ts';
import { Acls, aclApis, allow, deny, metadataErrorOf, prefixed } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/after-a-restart',
  why: 'A Deny that is lost in a restart silently exposes a topic.',
  checks: ['ACL-001', 'ACL-025'],
  needs: ['acls', 'restart'],
  apis: aclApis,
  destructive: true,

  async run(context) {
    // Allow Ann a prefix, deny her one name with it, and delete another Allow. The first Metadata after a
    // restart must follow all three. No topic exists, so an allowed name is reported as unknown.
    const { client, cluster, security, expect, topicName } = context;
    const [open, closed, former] = [topicName('a-open'), topicName('a-closed'), topicName('former')];
    const ann = await security.user();
    const acls = new Acls(context);

    const refused = await metadataErrorOf(security.as(ann), open);
    expect('ACL-001.1', refused, 'error code of Metadata without ACLs')
      .isError('TOPIC_AUTHORIZATION_FAILED')
      .orStop();
    const kept = [
      prefixed(allow(ann, 'Describe', 'Topic', open.slice(0, -'open'.length))),
      deny(ann, 'Describe', 'Topic', closed),
    ];
    await acls.set(...kept, allow(ann, 'Describe', 'Topic', former));
    await acls.set(...kept);
    const node = cluster.nodes[0]!;
    await cluster.restart(node, 'clean');
    const connection = await security.as(ann).connect(node);
    const version = client.version('Metadata', 9);
    const response = await connection.call(
      'Metadata',
      version,
      metadataRequest(version, [open, closed, former]),
    );
    const codes = [open, closed, former].map((name) => topicNamed(response, name)?.errorCode);
    expect(
      'ACL-025',
      codes,
      'error codes of the first Metadata for an allowed, a denied and a formerly allowed name',
      'error',
    ).equals([UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED]);
  },
});
