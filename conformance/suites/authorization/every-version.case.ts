import { defineCase } from '../../case.ts';
import { aclApis } from '../../testkit/security/acls.ts';
import { clientRows } from './permission-table.ts';
import { createResources, rowName, trialOf, versionsOf } from './row-requests.ts';

export default defineCase({
  id: 'authorization/every-version',
  why: 'An old version of an API must not be a way around its permission.',
  checks: ['ACL-010'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    // A user without ACLs sends each client request of permission-table.ts in every version. Each is refused
    // for the first permission that it needs.
    const { client, security, expect } = context;
    const resources = await createResources(context);
    const ann = security.as(await security.user());
    for (const row of clientRows) {
      await context.eachExample(versionsOf(client, row), async (version) => {
        const { send, expected } = trialOf(ann, row, resources, version, row.needs[0]![1]);
        const codes = await send();
        expect('ACL-010', codes, `error codes of ${rowName(row)} v${version} without ACLs`, 'error').equals(
          expected,
        );
      });
    }
  },
});
