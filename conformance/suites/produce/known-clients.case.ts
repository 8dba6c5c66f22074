import { clientFeatureCase } from '../../testkit/emulated-clients/client-feature-case.ts';

export default clientFeatureCase('produce');
