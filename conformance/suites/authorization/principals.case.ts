import { defineCase } from '../../case.ts';
import { Acls, aclApis, allow, metadataErrorOf } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/principals',
  why: 'An ACL must apply to the user that it names, or to all with the wildcard.',
  checks: ['ACL-003'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const ann = await security.user();
    const acls = new Acls(context);

    // The principal of an Allow, and the error code that Ann then gets: 29 is TOPIC_AUTHORIZATION_FAILED.
    const trials = [
      ['User:*', 0],
      [`${ann.principal}2`, 29],
      [`${ann.principal.slice(0, -1)}*`, 29],
      [ann.principal.replace(/^User:/, 'Group:'), 29],
      [ann.principal, 0],
    ] as const;
    await context.eachRequiredExample(trials, async ([principal, expected]) => {
      await acls.set(allow({ principal }, 'Describe', 'Topic', topic));
      const errorCode = await acls.soon(async () => await metadataErrorOf(security.as(ann), topic), expected);
      expect(
        'ACL-003',
        errorCode,
        `error code of Metadata for ${ann.principal} with an Allow for ${principal}`,
        'error',
      ).equals(expected);
    });
  },
});
