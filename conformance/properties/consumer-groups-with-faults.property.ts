import { consumerGroups } from './models/consumer-groups.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(consumerGroups);
