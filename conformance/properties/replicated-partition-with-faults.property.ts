import { replicatedPartition } from './models/replicated-partition.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(replicatedPartition);
