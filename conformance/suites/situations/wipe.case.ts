import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

export default defineCase({
  id: 'situations/wipe',
  why: 'A broker with an empty disk must rebuild every state from the batches that it copies, and must not lead before.',
  ...situationCase(needsOf.wipe),
});
