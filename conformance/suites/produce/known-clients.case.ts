import { columnCase } from '../../testkit/emulated-clients/column-case.ts';

export default columnCase('produce');
