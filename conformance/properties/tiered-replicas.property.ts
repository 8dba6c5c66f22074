import { tieredReplicas } from './models/tiered-replicas.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(tieredReplicas, 1);
