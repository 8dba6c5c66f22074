import { defineCase } from '../../case.ts';
import { means } from '../../faults/situations.ts';
import { tableOf } from '../../faults/table.ts';

export default defineCase({
  id: 'situations/admin',
  why: 'Operators move leaders and replicas while clients use them, and no response may depend on the replica that gives it.',
  ...tableOf(means.admin),
});
