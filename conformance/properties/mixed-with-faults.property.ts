import { mixed } from './models/mixed/mixed.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(mixed);
