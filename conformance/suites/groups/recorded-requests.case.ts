import { recordedCase } from '../../emulated-clients/recorded-case.ts';

export default recordedCase('groups');
