import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

/**
 * Prepares partitions in many states, cuts the power of a broker, and checks each partition. Each row of
 * `situation-table.ts` with these needs is one test.
 */
export default defineCase({
  id: 'situations/power',
  why: 'After a power loss the log of a broker looks intact, although it may lack records that the broker has acknowledged.',
  ...situationCase(needsOf.power),
});
