import { oneGroup } from './models/one-group.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(oneGroup);
