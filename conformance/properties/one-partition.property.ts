import { onePartition } from './models/one-partition.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(onePartition, 5);
