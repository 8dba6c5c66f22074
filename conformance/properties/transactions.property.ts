import { transactions } from './models/transactions.ts';
import { drawnCase } from './scenarios/model-case.ts';

export default drawnCase(transactions);
