import { clientFeatureCase } from '../../testkit/emulated-clients/client-feature-case.ts';

/**
 * Writes and reads compressed records with the requests of each widely used client library, which ktck
 * emulates.
 */
export default clientFeatureCase('compression');
