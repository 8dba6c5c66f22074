import { defineCase } from '../../case.ts';
import { aclApis } from '../../testkit/security/acls.ts';
import { nodeRows } from './permission-table.ts';
import { tryTable } from './try-table.ts';

export default defineCase({
  id: 'authorization/between-nodes',
  why: 'A client that could pose as a broker could read every topic and end every transaction.',
  checks: ['ACL-016'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    // Send the requests that only brokers and controllers may send, as a user with one operation on the
    // cluster at a time. They need ClusterAction; permission-table.ts lists them.
    await tryTable(context, 'ACL-016', nodeRows, 'Cluster');
  },
});
