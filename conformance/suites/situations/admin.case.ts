import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

/**
 * Changes partitions through the admin APIs while they are in many states, and checks each of them. Each row
 * of `situation-table.ts` with these needs is one test.
 */
export default defineCase({
  id: 'situations/admin',
  why: 'Operators move leaders and replicas while clients use them, and no response may depend on the replica that gives it.',
  ...situationCase(needsOf.admin),
});
