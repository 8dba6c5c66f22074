import { classicGroups } from './models/classic-groups.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(classicGroups);
