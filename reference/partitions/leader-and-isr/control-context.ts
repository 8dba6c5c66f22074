/** What the requests of a controller in ZooKeeper mode need from their broker. */
import type { MetadataDelta } from '../../cluster/metadata/delta.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Fetchers } from '../followers/fetchers.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import type { ControlFence } from './control-fence.ts';
import type { ControlQueue } from './control-queue.ts';
import type { MetadataCache } from './metadata-cache.ts';

export interface ControlContext {
  readonly nodeId: number;
  readonly fence: ControlFence;
  readonly queue: ControlQueue;
  readonly cache: MetadataCache;
  readonly replicas: ReplicaManager;
  readonly fetchers: Fetchers;
  /** Called after partitions of this broker, or the metadata, have changed. */
  readonly changed: (delta: MetadataDelta, now: Now) => void;
  /** A broker that is shutting down starts no new fetchers. */
  readonly isStopping: () => boolean;
}
