import { defineCase } from '../../case.ts';
import { Acls, aclApis, allow, deny, metadataErrorOf, prefixed } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/allow-everyone',
  why: 'The first ACL on a resource blocks access for all other users.',
  checks: ['ACL-007'],
  needs: ['acls'],
  apis: aclApis,
  config: { 'allow.everyone.if.no.acl.found': 'true' },

  async run(context) {
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const ann = await security.user();
    const acls = new Acls(context);

    const tried = async () => await metadataErrorOf(security.as(ann), topic);
    expect('ACL-007.1', await tried(), 'error code of Metadata for a topic without ACLs').isError('NONE');
    const bob = await security.user();
    // An ACL for Bob, and the error code that Ann then gets: 29 is TOPIC_AUTHORIZATION_FAILED.
    const trials = [
      ['for another user on the topic', allow(bob, 'Write', 'Topic', topic), 29],
      ['on another topic', allow(bob, 'Write', 'Topic', topicName('other')), 0],
      [
        'that denies another user a prefix of the topic',
        prefixed(deny(bob, 'Write', 'Topic', topic.slice(0, -1))),
        29,
      ],
    ] as const;
    await context.eachRequiredExample(trials, async ([what, acl, expected]) => {
      await acls.set(acl);
      expect(
        'ACL-007.2',
        await acls.soon(tried, expected),
        `error code of Metadata with an ACL ${what}`,
        'error',
      ).equals(expected);
    });
  },
});
