import { administrationOnOneBroker } from './models/administration/administration.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(administrationOnOneBroker, 1);
