/**
 * Creates the coordinators of groups and transactions of a node.
 *
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/BrokerServer.scala#startup
 */
import type { BrokerToController } from '../../cluster/metadata/admin.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { GroupCoordinator } from '../../coordinators/groups/group-coordinator.ts';
import { TransactionCoordinator } from '../../coordinators/transactions/transaction-coordinator.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Expressions } from '../../core/ports/expressions.ts';
import type { Random } from '../../core/ports/random.ts';
import type { BatchPorts } from '../../core/records/build-batch.ts';
import type { Channel } from '../../network/channels/channel.ts';
import type { TransactionGate } from '../../partitions/produce/transactional.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { inOrder, type MetadataPublisher } from '../broker/broker-metadata.ts';
import { BrokerLinks } from './broker-links.ts';

export interface CoordinatorParts {
  readonly nodeId: number;
  readonly replicas: ReplicaManager;
  readonly ports: BatchPorts & { readonly random: Random; readonly expressions: Expressions };
  readonly config: () => BrokerConfig;
  readonly image: () => MetadataImage;
  readonly controller: BrokerToController;
  /** Absent in a node that is the whole cluster. */
  readonly channelTo?: (brokerId: number) => Channel;
}

export interface Coordinators {
  readonly groups: GroupCoordinator;
  readonly transactions: TransactionCoordinator;
  readonly admission: TransactionGate;
  readonly links: BrokerLinks;
  readonly publisher: MetadataPublisher;
  readonly actors: readonly Actor[];
}

export function openCoordinators(parts: CoordinatorParts, now: Now): Coordinators {
  const { nodeId, channelTo } = parts;
  const links = new BrokerLinks(nodeId, channelTo);
  const groups = new GroupCoordinator(parts, now);
  const transactions = new TransactionCoordinator({ ...parts, link: links }, now);
  return {
    groups,
    transactions,
    links,
    admission: transactions.gate,
    publisher: inOrder(groups, transactions),
    actors: [groups, transactions, links],
  };
}
