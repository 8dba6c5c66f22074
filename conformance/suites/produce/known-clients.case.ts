/** Emulates each widely used client library while it produces records. */
import { clientFeatureCase } from '../../testkit/emulated-clients/client-feature-case.ts';

export default clientFeatureCase('produce');
