/**
 * Metadata: brokers, topics, partitions and their leaders.
 *
 * Shape   an answer from the image; the only effect is that a missing topic may be asked for at the controller.
 * Units   ids of topics are 32 hex digits; −1 is "none".
 * Errors  per topic: 3 unknown, 17 bad name, 100 unknown id; per partition: 5 without a leader, 72 if it lacks the listener;
 *         42 for the whole request.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/KafkaApis.scala#handleTopicMetadataRequest,
 *         server/metadata/KRaftMetadataCache.scala; answers compared with Apache Kafka 4.3.1
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { clientAddress } from '../../cluster/metadata/client-address.ts';
import {
  liveBrokers,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from '../../cluster/metadata/image.ts';
import { isInternalTopic, topicNameFault } from '../../cluster/metadata/topic-name.ts';
import { ZERO_UUID } from '../../core/base/ids.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { CLUSTER_OPERATIONS, NOT_ASKED, TOPIC_OPERATIONS } from './authorized-operations.ts';
import { AutoTopicCreation } from './auto-topic-creation.ts';
import { type BrokerContext, controllerForClients } from './broker-context.ts';
import { creatableTopic } from './creatable-topic.ts';

type Body = Messages['MetadataRequest'];
type Answer = Draft<Messages['MetadataResponse']>;
type TopicAnswer = NonNullable<Answer['topics']>[number];

/** Topic ids work since this version; versions 10 and 11 have the field only. */
const FIRST_VERSION_BY_ID = 12;
const FIRST_VERSION_WITH_LISTENER_ERROR = 6;

export function metadataHandler(context: BrokerContext): ApiHandler<'Metadata'> {
  const { clusterId, controller, config } = context;
  const creation = new AutoTopicCreation(controller, (name) =>
    creatableTopic(name, config(), [...liveBrokers(context.image())].length),
  );
  return (request, respond) => {
    const { apiVersion, body, listenerName } = request;
    if (!isWellFormed(body, apiVersion)) {
      respond.answer(refusedWhole(body));
      return;
    }
    const image = context.image();
    const operations = body.includeTopicAuthorizedOperations ? TOPIC_OPERATIONS : NOT_ASKED; // META-011
    const { topics, missing } = requestedTopics(body, { image, listenerName, apiVersion });
    if (body.allowAutoTopicCreation && config().autoCreateTopicsEnable) creation.create(missing, request); // META-006, META-015
    respond.answer({
      brokers: [...liveBrokers(image)].flatMap((broker) => clientAddress(broker, listenerName) ?? []), // GUA-001, GUA-007, GUA-008
      clusterId, // META-014
      controllerId: controllerForClients(context),
      topics: topics.map((topic) => ({ ...topic, topicAuthorizedOperations: operations })),
      ...clusterOperations(body, apiVersion),
    });
  };
}

interface RequestedTopics {
  readonly topics: readonly TopicAnswer[];
  /** Valid names of topics that do not exist. */
  readonly missing: readonly string[];
}

/** The metadata, and who asks for them. */
export interface ClientView {
  readonly image: MetadataImage;
  readonly listenerName: string | undefined;
  readonly apiVersion: number;
}

function requestedTopics(body: Body, view: ClientView): RequestedTopics {
  const { image, apiVersion } = view;
  const asked = body.topics;
  // META-005: null is "all"; in version 0, which knows no null, so is an empty list.
  if (asked === null || (apiVersion === 0 && asked.length === 0)) {
    return { topics: [...image.topics.values()].map((topic) => topicAnswer(topic, view)), missing: [] };
  }
  const ids = new Set(asked.map(({ topicId }) => topicId).filter((id) => id !== ZERO_UUID));
  if (ids.size > 0) return { topics: [...ids].map((id) => byId(id, view)), missing: [] }; // Names beside ids are ignored.
  const names = new Set(asked.map(({ name }) => name ?? '')); // META-017: each once.
  return byName([...names], view);
}

function byName(names: readonly string[], view: ClientView): RequestedTopics {
  const missing: string[] = [];
  const topics = names.map((name): TopicAnswer => {
    const topic = view.image.topics.get(name); // GUA-002
    if (topic !== undefined) return topicAnswer(topic, view);
    const bad = topicNameFault(name) !== undefined; // META-012
    if (!bad) missing.push(name);
    const errorCode = bad ? errorCodes.INVALID_TOPIC_EXCEPTION : errorCodes.UNKNOWN_TOPIC_OR_PARTITION; // META-006
    return { errorCode, name, topicId: ZERO_UUID, isInternal: isInternalTopic(name), partitions: [] };
  });
  return { topics, missing };
}

/** Versions 10 and 11 may not use ids and names may not be missing. */
function isWellFormed(body: Body, apiVersion: number): boolean {
  return (body.topics ?? []).every(({ name, topicId }) => {
    if (apiVersion < FIRST_VERSION_BY_ID) return topicId === ZERO_UUID && name !== null; // META-007
    return topicId !== ZERO_UUID || name !== null;
  });
}

/** A malformed request gets an error for each topic, without brokers. */
function refusedWhole(body: Body): Answer {
  const topics = (body.topics ?? []).map(({ name, topicId }) => ({
    errorCode: errorCodes.INVALID_REQUEST,
    name: name ?? '',
    topicId,
    partitions: [],
  }));
  return { brokers: [], clusterId: null, controllerId: -1, topics };
}

function byId(topicId: string, view: ClientView): TopicAnswer {
  const topic = view.image.topicsById.get(topicId);
  if (topic !== undefined) return topicAnswer(topic, view);
  return { errorCode: errorCodes.UNKNOWN_TOPIC_ID, name: null, topicId, partitions: [] }; // META-007
}

function topicAnswer(topic: TopicImage, view: ClientView): TopicAnswer {
  return {
    errorCode: 0,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: [...topic.partitions.values()].map((partition) => partitionAnswer(partition, view)),
  };
}

export function partitionAnswer(
  partition: PartitionImage,
  { image, listenerName, apiVersion }: ClientView,
): NonNullable<TopicAnswer['partitions']>[number] {
  const isOffline = (id: number): boolean => {
    const broker = image.brokers.get(id);
    return broker === undefined || broker.fenced || clientAddress(broker, listenerName) === undefined;
  };
  const hasLeader = partition.leader >= 0 && !isOffline(partition.leader);
  const lacksListener = image.brokers.get(partition.leader)?.fenced === false;
  const noLeader =
    lacksListener && apiVersion >= FIRST_VERSION_WITH_LISTENER_ERROR
      ? errorCodes.LISTENER_NOT_FOUND
      : errorCodes.LEADER_NOT_AVAILABLE;
  return {
    errorCode: hasLeader ? 0 : noLeader,
    partitionIndex: partition.partition,
    leaderId: hasLeader ? partition.leader : -1, // GUA-003
    leaderEpoch: partition.leaderEpoch, // META-008
    replicaNodes: partition.replicas,
    isrNodes: partition.isr,
    offlineReplicas: partition.offlineReplicas ?? partition.replicas.filter(isOffline),
  };
}

/** Only versions 8 to 10 have the field. */
function clusterOperations(body: Body, apiVersion: number): Answer {
  if (apiVersion < 8 || apiVersion > 10 || !body.includeClusterAuthorizedOperations) return {};
  return { clusterAuthorizedOperations: CLUSTER_OPERATIONS }; // META-016
}
