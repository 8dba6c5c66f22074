import { defineCase } from '../../case.ts';
import { onSingleNode } from '../../faults/single-node.ts';
import { means } from '../../faults/situations.ts';
import { tableOf } from '../../faults/table.ts';

export default defineCase({
  id: 'situations/stop',
  why: 'After a clean stop a broker relies on the files that it has written, and the cluster on its handover.',
  ...tableOf(means.stop),
  fallback: onSingleNode('restarted-cleanly'),
});
