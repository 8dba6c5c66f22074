import { clientFeatureCase } from '../../testkit/emulated-clients/client-feature-case.ts';

/** Emulates each widely used client library, and checks that idempotent writes work with it. */
export default clientFeatureCase('idempotence');
