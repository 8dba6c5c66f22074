import { classicGroups } from './models/classic-groups.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(classicGroups);
