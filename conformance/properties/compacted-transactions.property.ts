import { compactedTransactions } from './models/compacted-transactions.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(compactedTransactions);
