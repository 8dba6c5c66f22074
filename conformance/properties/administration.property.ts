import { administration } from './models/administration/administration.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(administration, 1);
