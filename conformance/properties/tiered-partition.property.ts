import { tieredPartition } from './models/tiered-partition.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(tieredPartition, 2);
