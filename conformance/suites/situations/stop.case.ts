import { defineCase } from '../../case.ts';
import { onSingleNode } from '../../faults/single-node.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

export default defineCase({
  id: 'situations/stop',
  why: 'After a clean stop a broker relies on the files that it has written, and the cluster on its handover.',
  ...situationCase(needsOf.stop),
  fallback: onSingleNode('restarted-cleanly'),
});
