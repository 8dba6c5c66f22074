import { idempotence } from './models/idempotence.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(idempotence);
