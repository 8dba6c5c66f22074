import { tieredPartition } from './models/tiered-partition.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(tieredPartition);
