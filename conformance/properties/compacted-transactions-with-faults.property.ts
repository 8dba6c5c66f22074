import { compactedTransactions } from './models/compacted-transactions.ts';
import { drawnCaseWithFaults } from './scenarios/model-case.ts';

export default drawnCaseWithFaults(compactedTransactions);
