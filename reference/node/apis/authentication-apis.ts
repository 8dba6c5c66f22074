/** The APIs about SCRAM credentials and delegation tokens. */
import type { ApiGroup } from './api-group.ts';

export const authenticationApis: ApiGroup = {
  onBroker: () => [],
  onController: () => [],
  forwarded: [],
  withZooKeeper: () => [],
};
