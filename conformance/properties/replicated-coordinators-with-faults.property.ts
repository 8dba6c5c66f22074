import { replicatedCoordinators } from './models/replicated-coordinators.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(replicatedCoordinators);
