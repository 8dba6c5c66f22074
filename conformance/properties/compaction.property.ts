import type { CaseDefinition } from '../case.ts';
import { compaction } from './models/compaction.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default {
  ...drawnCaseWithFaults(compaction),
  id: 'properties/compaction',
  axes: { history: [1, 2, 3] },
} satisfies CaseDefinition;
