import { defineCase } from '../../case.ts';
import { frequentWork, situationCase } from '../../faults/situation-cases.ts';
import { pairs } from '../../faults/situation-table.ts';
import { otherSettings } from '../../testkit/cluster/other-settings.ts';

/**
 * Prepares partitions in many states, injects two faults of `situation-table.ts` in a row, and checks each
 * partition. The settings make background work frequent and buffers small.
 */
export default defineCase({
  id: 'situations/pairs',
  why: 'Many bugs need an operation during a fault, or two faults in a row.',
  ...situationCase(['kill', 'pause', 'restart'], pairs),
  optionalConfig: { ...frequentWork, ...otherSettings },
});
