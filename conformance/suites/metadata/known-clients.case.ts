/** Emulates each widely used client library while it connects to the cluster. */
import { clientFeatureCase } from '../../testkit/emulated-clients/client-feature-case.ts';

export default clientFeatureCase('connect');
