import { defineCase } from '../../case.ts';
import { onSingleNode } from '../../faults/single-node.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

/**
 * Prepares partitions in many states, kills a broker, and checks each partition. Each row of
 * `situation-table.ts` with these needs is one test. A single broker is restarted twice instead.
 */
export default defineCase({
  id: 'situations/kill',
  why: 'A broker that was killed must catch up with all that it has missed, and then respond as the others do.',
  ...situationCase(needsOf.kill),
  fallback: onSingleNode('restarted'),
});
