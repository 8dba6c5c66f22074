import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

/**
 * Prepares partitions in many states, cuts network links of a broker, and checks each partition. Each row of
 * `situation-table.ts` with these needs is one test.
 */
export default defineCase({
  id: 'situations/links',
  why: 'A broker that is cut off keeps running and serving clients, without knowing what the others decide.',
  ...situationCase(needsOf.links),
  // One of three nodes that is cut off leaves a majority in every design.
  fallback: situationCase(['kill', 'isolate'], ['isolated']),
});
