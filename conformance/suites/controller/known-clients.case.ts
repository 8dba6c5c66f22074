import { clientFeatureCase } from '../../testkit/emulated-clients/client-feature-case.ts';

/**
 * Runs an administrative application as each client that ktck emulates. A client that cannot go on fails the
 * case.
 */
export default clientFeatureCase('admin');
