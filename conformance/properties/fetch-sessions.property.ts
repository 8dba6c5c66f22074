import { fetchSessions } from './models/fetch-sessions.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(fetchSessions);
