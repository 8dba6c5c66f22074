import { administrationOnOneBroker } from './models/administration/administration.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(administrationOnOneBroker);
