import { defineCase } from '../../case.ts';
import { frequentWork, situationCase } from '../../faults/situation-cases.ts';
import { needsOf } from '../../faults/situation-table.ts';
import { otherSettings } from '../../testkit/cluster/other-settings.ts';

export default defineCase({
  id: 'situations/late',
  why: 'A message between nodes can arrive when the state that it was sent for is gone.',
  ...situationCase(needsOf.late),
  optionalConfig: { ...frequentWork, ...otherSettings, 'log.dirs': 'data,data-2' },
});
