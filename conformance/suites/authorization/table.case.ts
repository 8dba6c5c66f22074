import { defineCase } from '../../case.ts';
import { aclApis } from '../../testkit/security/acls.ts';
import { clientRows } from './permission-table.ts';
import { tryTable } from './try-table.ts';

export default defineCase({
  id: 'authorization/table',
  why: 'Each operation must authorize the APIs that need it, and no others.',
  checks: ['ACL-010'],
  needs: ['acls'],
  apis: aclApis,
  axes: { resource: ['Topic', 'Group', 'TransactionalId', 'Cluster'] },

  async run(context) {
    // Give a user one operation on the resource at a time, and send each client request of
    // permission-table.ts that depends on this resource. Exactly those whose permission the user lacks are
    // refused.
    const { axis } = context;
    await tryTable(context, 'ACL-010', clientRows, axis.resource as 'Topic');
  },
});
