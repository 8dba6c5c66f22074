import { columnCase } from '../../emulated-clients/column-case.ts';

export default columnCase('transactions');
