/**
 * kafka-tck as a library: the requirements, the reference broker to embed in tests, the interface of
 * adapters, and what a case is made of. The entry points `kafka-tck/fixtures` and `kafka-tck/properties` have
 * the messages of Apache Kafka with a codec, and arbitraries and models.
 *
 * @example
 * ```ts
 * import { startCluster } from 'kafka-tck';
 * const cluster = await startCluster(); // A free port and a temporary directory, unless said otherwise.
 * // … any Kafka client, at cluster.bootstrap …
 * await cluster.stop();
 * ```
 */
export { Links } from './adapters/common/links.ts';
export { type SocketOperations, socketOperations } from './adapters/common/sockets.ts';
export {
  type Handlers,
  Refused,
  type SubjectFacts,
  subjectOf,
  Unsupported,
} from './adapters/common/subject.ts';
export { type TestFunctions, testSubject } from './cli/test-subject.ts';
export {
  type CaseContext,
  type CaseDefinition,
  defineCase,
  defineCases,
  type OwnCases,
} from './conformance/case.ts';
export type { Client, Connection } from './conformance/driver/client/client.ts';
/** Builds the bodies of Produce, Fetch and ListOffsets for `connection.send`, and reads their responses. */
export * as dataRequests from './conformance/driver/client/data-requests.ts';
/** Sets of the error codes after which a case sends a request again. */
export * as retriableErrors from './conformance/driver/client/retriable-errors.ts';
export { invalidRequest, unexpected } from './conformance/driver/endings.ts';
export type {
  LibraryAnswer,
  LibraryArgs,
  LibraryOk,
  LibraryOperationName,
} from './conformance/driver/library/operations.ts';
export type { LibrarySubject } from './conformance/driver/library/subject.ts';
export type { Capability } from './conformance/driver/subject/capabilities.ts';
export type {
  Answer,
  NodeAddress,
  OperationName,
  Operations,
} from './conformance/driver/subject/operations.ts';
export {
  adapterVersion,
  defineAdapter,
  defineLibrary,
  type LibraryDefinition,
  LibraryError,
  type LibraryFunctions,
  LibraryUnsupported,
  type PlugIn,
} from './conformance/driver/subject/plug-in.ts';
export {
  type Adapter,
  type AdapterOptions,
  type NodeDescription,
  type Subject,
  SubjectUnavailable,
  type Waits,
} from './conformance/driver/subject/subject.ts';
export { preparation, promised } from './conformance/driver/waits.ts';
/** The parts of your own cases for a client library. */
export * as clientKit from './conformance/other-subjects/client-cases/kit.ts';
export { Brokers } from './conformance/testkit/cluster/brokers.ts';
export { controllerOf } from './conformance/testkit/cluster/controllers.ts';
export { createDurableTopic } from './conformance/testkit/cluster/durable-topics.ts';
export { holdBack } from './conformance/testkit/cluster/held-followers.ts';
export { eachRefusal } from './conformance/testkit/cluster/independent-refusals.ts';
export { independently } from './conformance/testkit/cluster/independent-steps.ts';
export { listedBrokers, partitionState, untilInSync } from './conformance/testkit/cluster/replicas.ts';
export { TopicChanges } from './conformance/testkit/cluster/topic-changes.ts';
export { findGroup, groupApis } from './conformance/testkit/groups/classic-group.ts';
export { Member } from './conformance/testkit/groups/classic-member.ts';
export {
  Consumer,
  consumerApis,
  openConsumers,
  untilAssigned,
} from './conformance/testkit/groups/consumer-member.ts';
export { FakeBroker } from './conformance/testkit/peers/fake-broker.ts';
export { FakeZkBroker } from './conformance/testkit/peers/fake-zk-broker.ts';
export { FakeZkController } from './conformance/testkit/peers/fake-zk-controller.ts';
export { IdempotentProducer } from './conformance/testkit/producers/idempotent-producer.ts';
export {
  TransactionalProducer,
  type TransactionOptions,
} from './conformance/testkit/producers/transactional-producer.ts';
export { openProducer, transactionApis } from './conformance/testkit/producers/transactions.ts';
export { wallClock } from './conformance/testkit/records/appends.ts';
export { checkedBatch as batch, contents, records } from './conformance/testkit/records/batches.ts';
export { CompactedTopic } from './conformance/testkit/records/compacted-topic.ts';
export { fillUnevenly } from './conformance/testkit/records/fetches.ts';
export { offsetSpec, untilServed } from './conformance/testkit/records/list-offsets.ts';
export { committedValues } from './conformance/testkit/records/read-committed.ts';
export { expectResponse } from './conformance/testkit/records/replies.ts';
export {
  afterRetention,
  agedBatchBytes,
  createForRetention,
  produceAged,
} from './conformance/testkit/records/retention.ts';
export { createInSeveralSegments } from './conformance/testkit/records/segments.ts';
export type { Api, RequestOf, ResponseOf } from './conformance/wire/messages.ts';
export { decodeResponse } from './conformance/wire/request.ts';
export type { ClusterFaults } from './reference/hosts/embedded/cluster-faults.ts';
export type { FailingApi } from './reference/hosts/embedded/error-answers.ts';
export type { PlannedFault, WhichRequests } from './reference/hosts/embedded/request-faults.ts';
export type {
  ClientSettings,
  PasswordMechanism,
} from './reference/hosts/node/launch/secured/client-settings.ts';
export type { AclOption, SecurityOptions } from './reference/hosts/node/launch/secured/security-options.ts';
export {
  type ClusterOptions,
  type StartedCluster,
  type StartedNode,
  startCluster,
  type TopicOption,
} from './reference/hosts/node/launch/start-cluster.ts';
export { StartRefused } from './reference/hosts/node/launch/start-refused.ts';
/** Kafka's error codes as constants, such as `NOT_LEADER_OR_FOLLOWER`. */
export * as errorCodes from './spec/protocol/generated/error-codes.ts';
export type { Level, Profile, Requirement } from './spec/requirements/define.ts';
export { type RequirementId, requirementIds, requirements } from './spec/requirements/index.ts';
export type { OwnRequirement } from './spec/requirements/own.ts';
