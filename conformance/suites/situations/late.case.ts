import { defineCase } from '../../case.ts';
import { frequentWork, situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';
import { otherSettings } from '../../testkit/cluster/other-settings.ts';

/**
 * Prepares partitions in many states, delays messages between nodes, and checks each partition. Each row of
 * `situation-table.ts` with these needs is one test. The settings make background work frequent and buffers
 * small.
 */
export default defineCase({
  id: 'situations/late',
  why: 'A message between nodes can arrive when the state that it was sent for is gone.',
  ...situationCase(needsOf.late),
  optionalConfig: { ...frequentWork, ...otherSettings, 'log.dirs': 'data,data-2' },
});
