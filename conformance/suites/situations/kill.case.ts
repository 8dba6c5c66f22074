import { defineCase } from '../../case.ts';
import { onSingleNode } from '../../faults/single-node.ts';
import { means } from '../../faults/situations.ts';
import { tableOf } from '../../faults/table.ts';

export default defineCase({
  id: 'situations/kill',
  why: 'A broker that was killed must catch up with all that it has missed, and then respond as the others do.',
  ...tableOf(means.kill),
  fallback: onSingleNode('restarted'),
});
