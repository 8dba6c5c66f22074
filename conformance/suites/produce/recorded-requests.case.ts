/** Replays the requests that real client libraries have sent to produce records. */
import { recordedCase } from '../../testkit/emulated-clients/recorded-case.ts';

export default recordedCase('produce');
