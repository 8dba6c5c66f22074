import { defineCase } from '../../case.ts';
import { means } from '../../faults/situations.ts';
import { tableOf } from '../../faults/table.ts';

export default defineCase({
  id: 'situations/power',
  why: 'After a power loss the log of a broker looks intact, although it may lack records that the broker has acknowledged.',
  ...tableOf(means.power),
});
