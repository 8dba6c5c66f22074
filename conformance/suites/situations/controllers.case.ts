import { defineCase } from '../../case.ts';
import { means } from '../../faults/situations.ts';
import { tableOf } from '../../faults/table.ts';

export default defineCase({
  id: 'situations/controllers',
  why: 'A new controller must know which brokers are away, and finish what the former one has begun.',
  ...tableOf(means.controllers, ['new-controller', 'paused+new-controller']),
  controllers: 3,
});
