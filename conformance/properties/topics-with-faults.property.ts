import { topics } from './models/topics.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(topics);
