import { replicatedPartition } from './models/replicated-partition.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(replicatedPartition, 2);
