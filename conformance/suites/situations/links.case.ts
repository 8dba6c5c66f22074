import { defineCase } from '../../case.ts';
import { means } from '../../faults/situations.ts';
import { tableOf } from '../../faults/table.ts';

export default defineCase({
  id: 'situations/links',
  why: 'A broker that is cut off keeps running and serving clients, without knowing what the others decide.',
  ...tableOf(means.links),
  // One of three nodes that is cut off leaves a majority in every design.
  fallback: tableOf(['crash', 'isolate'], ['isolated']),
});
