import { recordedCase } from '../../testkit/emulated-clients/recorded-case.ts';

/** Sends administrative requests that were recorded from real clients, in each form that one of them uses. */
export default recordedCase('admin');
