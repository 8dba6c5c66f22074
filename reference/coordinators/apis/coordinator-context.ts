/** What the APIs of coordinators need from their node. */
import type { BrokerToController, NewTopic } from '../../cluster/metadata/admin.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Expressions } from '../../core/ports/expressions.ts';
import type { TransactionGate } from '../../partitions/produce/transactional.ts';
import type { GroupCoordinator } from '../groups/group-coordinator.ts';
import type { TransactionCoordinator } from '../transactions/transaction-coordinator.ts';

export interface CoordinatorContext {
  readonly controller: BrokerToController;
  /** The configuration of the broker as it is now. */
  readonly config: () => BrokerConfig;
  readonly image: () => MetadataImage;
  readonly groups: GroupCoordinator;
  readonly expressions: Expressions;
  readonly transactions: TransactionCoordinator;
  /** Asks the coordinator of a transaction, which may be another broker. */
  readonly admission: TransactionGate;
  /** Partitions, replicas and configuration of an internal topic that is to be created. */
  readonly internalTopic: (name: string) => NewTopic;
}
