import { defineCase } from '../../case.ts';
import { Acls, aclApis, deny } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/super-user',
  why: 'An administrator must not be able to lock out all administrators.',
  checks: ['ACL-006'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);

    const administrator = await security.administrator();
    const acls = new Acls(context);
    await acls.set(deny(administrator, 'Read', 'Topic', topic));
    const { errorCode } = await security.as(administrator).fetch(topic, 0, 0n, { maxWaitMs: 0 });
    expect('ACL-006', errorCode, 'error code of a Fetch by a super user with Deny Read').isError('NONE');
  },
});
