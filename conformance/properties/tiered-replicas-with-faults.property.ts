import { tieredReplicas } from './models/tiered-replicas.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(tieredReplicas);
