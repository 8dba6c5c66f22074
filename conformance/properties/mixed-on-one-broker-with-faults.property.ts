import { mixedOnOneBroker } from './models/mixed/mixed.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(mixedOnOneBroker);
