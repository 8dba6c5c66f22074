/** The APIs about client quotas. */
import type { ApiGroup } from './api-group.ts';

export const quotaApis: ApiGroup = {
  onBroker: () => [],
  onController: () => [],
  forwarded: [],
  withZooKeeper: () => [],
};
