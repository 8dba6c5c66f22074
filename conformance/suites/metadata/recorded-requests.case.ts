/** Replays the requests that real client libraries have sent to connect to a cluster. */
import { recordedCase } from '../../testkit/emulated-clients/recorded-case.ts';

export default recordedCase('connect');
