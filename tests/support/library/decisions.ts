/** All decisions of the reference as operations. */
import { controlDecisions } from './control-decisions.ts';
import { controllerDecisions } from './controller-decisions.ts';
import { quorumDecisions } from './quorum-decisions.ts';
import { replicaDecisions } from './replica-decisions.ts';
import type { Handlers } from './serve.ts';

export const decisions: Handlers = {
  ...controllerDecisions,
  ...quorumDecisions,
  ...replicaDecisions,
  ...controlDecisions,
};
