import { defineCase } from '../../case.ts';
import { pairs } from '../../faults/situations.ts';
import { frequentWork, tableOf } from '../../faults/table.ts';
import { otherSettings } from '../../testkit/cluster/other-settings.ts';

export default defineCase({
  id: 'situations/pairs',
  why: 'Many bugs need an operation during a fault, or two faults in a row.',
  ...tableOf(['crash', 'pause', 'lifecycle'], pairs),
  optionalConfig: { ...frequentWork, ...otherSettings },
});
