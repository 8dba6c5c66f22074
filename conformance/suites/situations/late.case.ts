import { defineCase } from '../../case.ts';
import { means } from '../../faults/situations.ts';
import { frequentWork, tableOf } from '../../faults/table.ts';
import { otherSettings } from '../../testkit/cluster/other-settings.ts';

export default defineCase({
  id: 'situations/late',
  why: 'A message between nodes can arrive when the state that it was sent for is gone.',
  ...tableOf(means.late),
  optionalConfig: { ...frequentWork, ...otherSettings, 'log.dirs': 'data,data-2' },
});
