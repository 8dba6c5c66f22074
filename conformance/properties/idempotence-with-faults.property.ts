import { idempotence } from './models/idempotence.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(idempotence);
