import { defineCase } from '../../case.ts';
import { onSingleNode } from '../../faults/single-node.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

/**
 * Prepares partitions in many states, stops a broker cleanly, and checks each partition. Each row of
 * `situation-table.ts` with these needs is one test. A single broker is restarted twice instead.
 */
export default defineCase({
  id: 'situations/stop',
  why: 'After a clean stop a broker relies on the files that it has written, and the cluster on its handover.',
  ...situationCase(needsOf.stop),
  fallback: onSingleNode('restarted-cleanly'),
});
