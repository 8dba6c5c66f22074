import { INVALID_REQUEST, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { Acls, aclApis, aclTexts, allow, valuesAt } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/invalid-acls',
  why: 'An ACL that can never apply would give an operator a false sense of security.',
  checks: ['ACL-022', 'ACL-035'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    const { client, expect, topicName } = context;
    const name = topicName();
    const valid = allow({ principal: `User:${name}` }, 'Read', 'Topic', name);
    const invalid = [{ resourceName: '' }, { resourceType: 4 }, { resourceType: 99 }, { operation: 99 }].map(
      (change) => ({ ...valid, ...change }),
    );
    const created = await client.call('CreateAcls', {
      creations: [...invalid, valid],
    });
    const codes = valuesAt(created, 'results.errorCode');
    const what = 'error codes for an empty name, another cluster, type 99, operation 99 and a valid ACL';
    // An invalid ACL must get some error, and should get INVALID_REQUEST.
    const anyErrors = invalid.map((_, at) => codes[at] || INVALID_REQUEST);
    if (expect('ACL-022.1', codes, what, 'error').equals([...anyErrors, NONE]).passed)
      expect('ACL-035', codes, what, 'error').equals([...invalid.map(() => INVALID_REQUEST), NONE]);
    const acls = new Acls(context);
    const listed = await client.eventually(
      async () => await acls.listed({ principalFilter: valid.principal! }),
      (texts) => texts.length > 0,
    );
    expect('ACL-022.2', listed, 'stored ACLs').equals(aclTexts([valid]));
    await client.expectAlive();
  },
});
