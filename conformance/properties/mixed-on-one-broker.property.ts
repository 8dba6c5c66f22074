import { mixedOnOneBroker } from './models/mixed/mixed.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(mixedOnOneBroker, 1);
