import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

/**
 * Prepares partitions in many states, replaces the active controller, and checks each partition. `a+b` is a
 * test in which fault b follows fault a; `situation-table.ts` lists the faults.
 */
export default defineCase({
  id: 'situations/controllers',
  why: 'A new controller must know which brokers are away, and finish what the former one has begun.',
  ...situationCase(needsOf.controllers, ['new-controller', 'paused+new-controller']),
  controllers: 3,
});
