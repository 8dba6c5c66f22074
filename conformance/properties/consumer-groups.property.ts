import { consumerGroups } from './models/consumer-groups.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(consumerGroups);
