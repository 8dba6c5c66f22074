import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

export default defineCase({
  id: 'situations/pause',
  why: 'A paused broker keeps its memory and its connections, although its log and its metadata may be outdated.',
  ...situationCase(needsOf.pause),
});
