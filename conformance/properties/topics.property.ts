import { topics } from './models/topics.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(topics);
