/** The APIs about SCRAM credentials and delegation tokens. */
import type { ApiGroup } from '../api-group.ts';
import { SASL_APIS } from './sasl-apis.ts';

export const authenticationApis: ApiGroup = {
  onBroker: () => SASL_APIS,
  onController: () => SASL_APIS,
  forwarded: [],
  withZooKeeper: () => [],
};
