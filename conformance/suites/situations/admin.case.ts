import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

export default defineCase({
  id: 'situations/admin',
  why: 'Operators move leaders and replicas while clients use them, and no response may depend on the replica that gives it.',
  ...situationCase(needsOf.admin),
});
