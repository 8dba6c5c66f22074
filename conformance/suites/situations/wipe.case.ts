import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

/**
 * Prepares partitions in many states, empties the disk of a broker, and checks each partition. Each row of
 * `situation-table.ts` with these needs is one test.
 */
export default defineCase({
  id: 'situations/wipe',
  why: 'A broker with an empty disk must rebuild every state from the batches that it copies, and must not lead before.',
  ...situationCase(needsOf.wipe),
});
