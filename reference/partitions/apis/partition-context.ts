/** What the APIs of partitions need from their node. */

import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Compression } from '../../core/ports/codecs.ts';
import type { Random } from '../../core/ports/random.ts';
import type { ClientQuotas } from '../../security/quotas/client-quotas.ts';
import type { TransactionGate } from '../produce/transactional.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import type { RemoteReader } from '../tiered/remote-reader.ts';

export interface PartitionContext {
  readonly replicas: ReplicaManager;
  /** The metadata that this broker has applied. */
  readonly image: () => MetadataImage;
  /** The configuration of the broker as it is now. */
  readonly config: () => BrokerConfig;
  readonly compression: Compression;
  readonly random: Random;
  readonly admission: TransactionGate;
  readonly quotas: ClientQuotas;
  /** Set only on a broker with tiered storage. */
  readonly remoteReader?: RemoteReader | undefined;
}
