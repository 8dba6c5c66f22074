import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

/**
 * Prepares partitions in many states, pauses a broker, and checks each partition. Each row of
 * `situation-table.ts` with these needs is one test.
 */
export default defineCase({
  id: 'situations/pause',
  why: 'A paused broker keeps its memory and its connections, although its log and its metadata may be outdated.',
  ...situationCase(needsOf.pause),
});
