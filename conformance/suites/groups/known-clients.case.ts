import { clientFeatureCase } from '../../testkit/emulated-clients/client-feature-case.ts';

/** Emulates each widely used client library, and checks that consumer groups work with it. */
export default clientFeatureCase('groups');
