import { recordedCase } from '../../testkit/emulated-clients/recorded-case.ts';

/** Replays the requests that real client libraries have sent for idempotent writes. */
export default recordedCase('idempotence');
