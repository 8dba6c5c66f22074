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
    const { axis } = context;
    await tryTable(context, 'ACL-010', clientRows, axis.resource as 'Topic');
  },
});
