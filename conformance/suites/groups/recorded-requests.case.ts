import { recordedCase } from '../../testkit/emulated-clients/recorded-case.ts';

/** Replays the requests that real client libraries have sent for consumer groups. */
export default recordedCase('groups');
