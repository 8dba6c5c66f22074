import { SECURITY_DISABLED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { aclApis, allow, everyAclFilter, filterFor, valuesAt } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/no-authorizer',
  why: 'A broker that accepted ACLs without enforcing them would look protected.',
  checks: ['ACL-024'],
  apis: aclApis,
  config: { 'authorizer.class.name': '' },

  async run(context) {
    const { client, expect, topicName } = context;
    const acls = ['a', 'b'].map((suffix) =>
      allow({ principal: 'User:ktck-no-user' }, 'Read', 'Topic', topicName(suffix)),
    );
    const requests = [
      ['DescribeAcls', everyAclFilter, 'errorCode', 1],
      ['CreateAcls', { creations: acls }, 'results.errorCode', 2],
      ['DeleteAcls', { filters: acls.map(filterFor) }, 'filterResults.errorCode', 2],
    ] as const;
    await context.eachExample(requests, async ([api, body, field, entries]) => {
      const response = await client.request(api, client.version(api), body);
      expect('ACL-024', valuesAt(response, field), `error codes of ${api}`, 'error').equals(
        Array(entries).fill(SECURITY_DISABLED),
      );
    });
  },
});
