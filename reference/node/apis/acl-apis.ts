/** The APIs about ACLs. */
import type { ApiGroup } from './api-group.ts';

export const aclApis: ApiGroup = {
  onBroker: () => [],
  onController: () => [],
  forwarded: [],
  withZooKeeper: () => [],
};
