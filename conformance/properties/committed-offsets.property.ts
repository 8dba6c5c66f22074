import { committedOffsets } from './models/committed-offsets.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(committedOffsets);
