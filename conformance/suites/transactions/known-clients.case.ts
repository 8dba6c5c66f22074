import { clientFeatureCase } from '../../testkit/emulated-clients/client-feature-case.ts';

/** Runs transactions with the requests of each widely used client library, which ktck emulates. */
export default clientFeatureCase('transactions');
