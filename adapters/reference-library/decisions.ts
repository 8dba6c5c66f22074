/**
 * Collects the operations of `builtin:library` in which a controller, a voter or a replica decides what to do
 * in a given state.
 */

import type { LibraryFunctions } from '../../conformance/driver/subject/plug-in.ts';
import { controlDecisions } from './control-decisions.ts';
import { controllerDecisions } from './controller-decisions.ts';
import { quorumDecisions } from './quorum-decisions.ts';
import { replicaDecisions } from './replica-decisions.ts';

export const decisions: LibraryFunctions = {
  ...controllerDecisions,
  ...quorumDecisions,
  ...replicaDecisions,
  ...controlDecisions,
};
