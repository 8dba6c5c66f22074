import { defineCase } from '../../case.ts';
import { situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';

export default defineCase({
  id: 'situations/controllers',
  why: 'A new controller must know which brokers are away, and finish what the former one has begun.',
  ...situationCase(needsOf.controllers, ['new-controller', 'paused+new-controller']),
  controllers: 3,
});
