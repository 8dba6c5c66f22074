import { INVALID_REQUEST, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { Acls, aclApis, allow, filterFor, valuesAt } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/unknown-codes',
  why: 'A newer client may send a code that the broker does not know.',
  checks: ['ACL-034'],
  needs: ['acls'],
  apis: aclApis,
  since: '3.9',

  async run(context) {
    const { client, expect, topicName } = context;
    const name = topicName();
    const valid = allow({ principal: `User:${name}` }, 'Read', 'Topic', name);

    const createAcls = async (): Promise<void> => {
      const creations = [{ resourcePatternType: 99 }, { permissionType: 99 }, { principal: name }].map(
        (change) => ({ ...valid, ...change }),
      );
      const created = await client.call('CreateAcls', { creations });
      expect(
        'ACL-034',
        valuesAt(created, 'results.errorCode'),
        'error codes for pattern type 99, permission type 99 and a principal without a type',
        'error',
      ).equals([INVALID_REQUEST, INVALID_REQUEST, INVALID_REQUEST]);
    };
    const deleteAcls = async (): Promise<void> => {
      await new Acls(context).set(valid);
      const fields = ['resourceTypeFilter', 'patternTypeFilter', 'operation', 'permissionType'];
      const filters = [...fields.map((field) => ({ ...filterFor(valid), [field]: 99 })), filterFor(valid)];
      const deleted = await client.call('DeleteAcls', { filters });
      expect(
        'ACL-034',
        valuesAt(deleted, 'filterResults.errorCode'),
        `error codes for 99 in ${fields.join(', ')}, and for a valid filter`,
        'error',
      ).equals([INVALID_REQUEST, INVALID_REQUEST, INVALID_REQUEST, INVALID_REQUEST, NONE]);
      expect('ACL-034', valuesAt(deleted, 'filterResults.matchingAcls.resourceName'), 'deleted ACLs').equals([
        name,
      ]);
    };
    await independently(context, createAcls, deleteAcls);
    await client.expectAlive();
  },
});
