import { committedOffsets } from './models/committed-offsets.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(committedOffsets);
