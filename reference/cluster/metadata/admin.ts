/**
 * The requests of a broker to its controller, and their results.
 *
 * Shape   plain commands and results; the server carries them from one mailbox to the other.
 * Units   ids of topics are 32 hex digits; `numPartitions` and `replicationFactor` of −1 mean "the default".
 * Errors  `errorCode` is Kafka's; 0 is success.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/ControllerApis.scala
 */

import type { Principal } from '../../core/base/principal.ts';
import type { ResourceChange } from '../../core/config/change-config.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { MutationQuota } from '../../security/quotas/mutation-quotas.ts';

/** What the controller decides as a whole goes to it as it came. */
export type ElectLeadersRequest = Messages['ElectLeadersRequest'];
export type ElectLeadersAnswer = Draft<Messages['ElectLeadersResponse']>;
export type ReassignRequest = Messages['AlterPartitionReassignmentsRequest'];
export type ReassignAnswer = Draft<Messages['AlterPartitionReassignmentsResponse']>;
export type ListReassignmentsRequest = Messages['ListPartitionReassignmentsRequest'];
export type ListReassignmentsAnswer = Draft<Messages['ListPartitionReassignmentsResponse']>;
export type UpdateFeaturesRequest = Messages['UpdateFeaturesRequest'];
export type UpdateFeaturesAnswer = Draft<Messages['UpdateFeaturesResponse']>;

export interface NewTopic {
  readonly name: string;
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly assignments: readonly { readonly partitionIndex: number; readonly brokerIds: readonly number[] }[];
  readonly configs: readonly { readonly name: string; readonly value: string | null }[];
}

export interface TopicConfigValue {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  /** 1 the topic's own, 2 the broker's own, 3 that of all brokers, 4 the broker's file, 5 Kafka's default. */
  readonly configSource: number;
  readonly isSensitive: boolean;
}

export interface CreatedTopic {
  readonly name: string;
  readonly topicId: string;
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly configs: readonly TopicConfigValue[];
}

/** A topic to be deleted, by name or by id: the other one is `undefined`. */
export interface TopicToDelete {
  readonly name: string | undefined;
  readonly topicId: string | undefined;
}

export interface DeletedTopic {
  readonly name: string | null;
  readonly topicId: string;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** Producer ids from `firstId`, `length` of them, unique in the cluster. */
export interface ProducerIdBlock {
  readonly firstId: number;
  readonly length: number;
}

/** The client whose request makes a broker ask the controller. */
export interface ClientOfRequest {
  readonly correlationId: number;
  readonly clientId: string;
  readonly principal: Principal;
  readonly clientAddress?: string;
}

interface CountedCommand {
  /** The client's quota. It is absent if the broker asks for itself. */
  readonly quota?: MutationQuota;
}

export interface CreateTopicsCommand extends CountedCommand {
  readonly topics: readonly NewTopic[];
  readonly validateOnly: boolean;
  /** How long the client waits; with 0 or less the controller does not begin. Absent: as long as it takes. */
  readonly timeoutMs?: number;
  readonly client?: ClientOfRequest;
}

export interface DeleteTopicsCommand extends CountedCommand {
  readonly topics: readonly TopicToDelete[];
  readonly timeoutMs: number;
}

export interface CreatePartitionsTopic {
  readonly name: string;
  /** How many partitions there shall be, those that exist included. */
  readonly count: number;
  /** The replicas of the new partitions only; null lets the controller choose. */
  readonly assignments: readonly { readonly brokerIds: readonly number[] }[] | null;
}

export interface CreatePartitionsCommand extends CountedCommand {
  readonly topics: readonly CreatePartitionsTopic[];
  readonly timeoutMs: number;
  readonly validateOnly: boolean;
}

export interface CreatePartitionsResult {
  readonly name: string;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface AlterConfigsCommand {
  readonly resources: readonly ResourceChange[];
  readonly validateOnly: boolean;
  /** A broker forwards what it has not decided itself in the version of the client. */
  readonly client?: ClientOfRequest & { readonly apiVersion: number };
  /** Called in place of the reply if the controller does not support that version. */
  readonly unsupported?: () => void;
}

/** In the order of the command. */
export interface AlteredResource {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** What a broker itself asks the controller. Each call is answered once, in a later turn. */
export interface BrokerToController {
  createTopics(command: CreateTopicsCommand, reply: (created: readonly CreatedTopic[]) => void): void;
  alterConfigs(command: AlterConfigsCommand, reply: (altered: readonly AlteredResource[]) => void): void;
  /** `undefined` when the controller gives none now. */
  allocateProducerIds(reply: (block: ProducerIdBlock | undefined) => void): void;
}

/** The controller on this node. It answers after the decision is committed and applied here. */
export interface ControllerChannel extends BrokerToController {
  deleteTopics(command: DeleteTopicsCommand, reply: (deleted: readonly DeletedTopic[]) => void): void;
  createPartitions(
    command: CreatePartitionsCommand,
    reply: (results: readonly CreatePartitionsResult[]) => void,
  ): void;
  electLeaders(request: ElectLeadersRequest, reply: (answer: ElectLeadersAnswer) => void): void;
  alterReassignments(request: ReassignRequest, reply: (answer: ReassignAnswer) => void): void;
  listReassignments(
    request: ListReassignmentsRequest,
    reply: (answer: ListReassignmentsAnswer) => void,
  ): void;
}
