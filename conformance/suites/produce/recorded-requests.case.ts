import { recordedCase } from '../../testkit/emulated-clients/recorded-case.ts';

export default recordedCase('produce');
