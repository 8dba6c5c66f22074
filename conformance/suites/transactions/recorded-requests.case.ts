import { recordedCase } from '../../testkit/emulated-clients/recorded-case.ts';

/** Replays the requests that real client libraries have sent while they used transactions. */
export default recordedCase('transactions');
