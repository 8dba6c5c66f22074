import { defineCase } from '../../case.ts';
import { means } from '../../faults/situations.ts';
import { tableOf } from '../../faults/table.ts';

export default defineCase({
  id: 'situations/pause',
  why: 'A paused broker keeps its memory and its connections, although its log and its metadata may be outdated.',
  ...tableOf(means.pause),
});
