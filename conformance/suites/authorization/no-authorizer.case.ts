import { SECURITY_DISABLED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { aclApis, allow, everyAcl, filterFor, valuesAt } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/no-authorizer',
  why: 'A broker that accepted ACLs without enforcing them would look protected.',
  checks: ['ACL-024'],
  apis: aclApis,
  config: { 'authorizer.class.name': '' },

  async run(context) {
    const { client, expect, topicName } = context;
    const acl = allow({ principal: 'User:ktck-no-user' }, 'Read', 'Topic', topicName());
    const requests = [
      ['DescribeAcls', everyAcl, 'errorCode'],
      ['CreateAcls', { creations: [acl] }, 'results.errorCode'],
      ['DeleteAcls', { filters: [filterFor(acl)] }, 'filterResults.errorCode'],
    ] as const;
    for (const [api, body, field] of requests) {
      const response = await client.request(api, client.version(api), body);
      expect('ACL-024', valuesAt(response, field), `error code of ${api}`).equals([SECURITY_DISABLED]);
    }
  },
});
