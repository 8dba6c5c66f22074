import { defineCase } from '../../case.ts';
import { means } from '../../faults/situations.ts';
import { tableOf } from '../../faults/table.ts';

export default defineCase({
  id: 'situations/wipe',
  why: 'A broker with an empty disk must rebuild every state from the batches that it copies, and must not lead before.',
  ...tableOf(means.wipe),
});
