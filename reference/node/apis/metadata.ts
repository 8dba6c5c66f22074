/**
 * Metadata: brokers, topics, partitions and their leaders.
 *
 * Shape   an answer from the image; the only effect is that a missing topic may be asked for at the
 *         controller.
 * Units   ids of topics are 32 hex digits; −1 is "none".
 * Errors  per topic: TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION,
 *         UNKNOWN_TOPIC_ID; per partition: LEADER_NOT_AVAILABLE, LISTENER_NOT_FOUND; INVALID_REQUEST for the
 *         whole request.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala#handleTopicMetadataRequest,
 *         metadata/src/main/java/org/apache/kafka/metadata/KRaftMetadataCache.java; answers compared with
 *         Apache Kafka 4.3.1
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { clientAddress } from '../../cluster/metadata/client-address.ts';
import {
  liveBrokers,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from '../../cluster/metadata/image.ts';
import { isInOnlineDirectory } from '../../cluster/metadata/replica-directories.ts';
import { checkTopicName, isInternalTopic } from '../../cluster/metadata/topic-name.ts';
import { ZERO_UUID } from '../../core/base/ids.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { type Access, accessOf } from '../../security/authorization/access.ts';
import {
  authorizedOperations,
  operationsOnCluster,
} from '../../security/authorization/authorized-operations.ts';
import { AutoTopicCreation } from './auto-topic-creation.ts';
import { type BrokerContext, controllerForClients } from './broker-context.ts';
import { creatableTopic } from './creatable-topic.ts';
import { mayCreate } from './topic-permissions.ts';

type Body = Messages['MetadataRequest'];
type Answer = Draft<Messages['MetadataResponse']>;
type TopicAnswer = NonNullable<Answer['topics']>[number];

/** Topic ids work since this version; versions 10 and 11 have the field only. */
const FIRST_VERSION_BY_ID = 12;
const FIRST_VERSION_WITH_LISTENER_ERROR = 6;

/** @requirement META-035 */
export function metadataHandler(context: BrokerContext): ApiHandler<'Metadata'> {
  const { clusterId, controller, config } = context;
  const creation = new AutoTopicCreation(controller, (name) =>
    creatableTopic(name, config(), context.image().brokers.size),
  );
  return (request, respond) => {
    const { apiVersion, body, listenerName } = request;
    if (!isWellFormed(body, apiVersion)) {
      respond.answer(refusedWhole(body));
      return;
    }
    const image = context.image();
    const access = accessOf(request);
    const { topics, missing } = requestedTopics(body, { image, listenerName, apiVersion, access });
    const creates = body.allowAutoTopicCreation && config().autoCreateTopicsEnable; // META-006
    const forbidden = new Set(creates ? missing.filter((name) => !mayCreate(access, name)) : []); // ACL-013
    if (creates)
      creation.create(
        missing.filter((name) => !forbidden.has(name)),
        request,
      ); // META-015
    const shown = topics.map((topic) => (forbidden.has(topic.name!) ? forbiddenTopic(topic.name!) : topic));
    respond.answer({
      // GUA-001, GUA-007, GUA-008
      brokers: [...liveBrokers(image)].flatMap((broker) => clientAddress(broker, listenerName) ?? []),
      clusterId, // META-014
      controllerId: controllerForClients(context),
      topics: body.includeTopicAuthorizedOperations
        ? shown.map((topic) => withOperations(topic, access))
        : shown, // META-011
      ...clusterOperations(body, apiVersion, access),
    });
  };
}

const forbiddenTopic = (name: string | null, topicId = ZERO_UUID): TopicAnswer => ({
  errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
  name,
  topicId,
  partitions: [],
});

function withOperations(topic: TopicAnswer, access: Access): TopicAnswer {
  if (typeof topic.name !== 'string' || topic.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED)
    return topic;
  return { ...topic, topicAuthorizedOperations: authorizedOperations(access, 'Topic', topic.name) };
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
  readonly access: Access;
}

function requestedTopics(body: Body, view: ClientView): RequestedTopics {
  const { image, apiVersion, access } = view;
  const asked = body.topics;
  // META-005, WIRE-011: null is "all"; in version 0, which knows no null, so is an empty list.
  if (asked === null || (apiVersion === 0 && asked.length === 0)) {
    // ACL-012
    const visible = [...image.topics.values()].filter(({ name }) => access.allows('Describe', 'Topic', name));
    return { topics: visible.map((topic) => topicAnswer(topic, view)), missing: [] };
  }
  const ids = new Set(asked.map(({ topicId }) => topicId).filter((id) => id !== ZERO_UUID));
  // Names beside ids are ignored.
  if (ids.size > 0) return { topics: [...ids].map((id) => byId(id, view)), missing: [] };
  const names = new Set(asked.map(({ name }) => name ?? '')); // META-017: each once.
  return byName([...names], view);
}

function byName(names: readonly string[], view: ClientView): RequestedTopics {
  const missing: string[] = [];
  const topics = names.map((name): TopicAnswer => {
    if (!view.access.allows('Describe', 'Topic', name)) return forbiddenTopic(name); // ACL-011
    const topic = view.image.topics.get(name); // GUA-002, GUA-097
    if (topic !== undefined) return topicAnswer(topic, view);
    const bad = checkTopicName(name) !== undefined; // META-012
    if (!bad) missing.push(name);
    // META-006
    const errorCode = bad ? errorCodes.INVALID_TOPIC_EXCEPTION : errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
    return { errorCode, name, topicId: ZERO_UUID, isInternal: isInternalTopic(name), partitions: [] };
  });
  return { topics, missing };
}

/**
 * Versions 10 and 11 may not use ids and names may not be missing. Beside an id, entries without one are
 * ignored.
 */
function isWellFormed(body: Body, apiVersion: number): boolean {
  const hasId = body.topics?.some(({ topicId }) => topicId !== ZERO_UUID);
  return (body.topics ?? []).every(({ name, topicId }) => {
    if (apiVersion < FIRST_VERSION_BY_ID) return topicId === ZERO_UUID && name !== null; // META-007
    return hasId || name !== null;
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
  if (topic !== undefined && !view.access.allows('Describe', 'Topic', topic.name))
    return forbiddenTopic(null, topicId); // ACL-011
  if (topic !== undefined) return topicAnswer(topic, view);
  return { errorCode: errorCodes.UNKNOWN_TOPIC_ID, name: null, topicId, partitions: [] }; // META-007
}

function topicAnswer(topic: TopicImage, view: ClientView): TopicAnswer {
  return {
    errorCode: 0,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name), // META-033, RSP-029
    partitions: [...topic.partitions.values()].map((partition) => partitionAnswer(partition, view)),
  };
}

export function partitionAnswer(
  partition: PartitionImage,
  { image, listenerName, apiVersion }: ClientView,
): NonNullable<TopicAnswer['partitions']>[number] {
  const isOffline = (id: number): boolean => {
    if (!isInOnlineDirectory(image, partition, id)) return true; // DIR-028
    const broker = image.brokers.get(id);
    return broker === undefined || broker.fenced || clientAddress(broker, listenerName) === undefined;
  };
  const hasLeader = partition.leader >= 0 && !isOffline(partition.leader);
  const lacksListener = image.brokers.get(partition.leader)?.fenced === false; // META-030
  const noLeader =
    lacksListener && apiVersion >= FIRST_VERSION_WITH_LISTENER_ERROR
      ? errorCodes.LISTENER_NOT_FOUND
      : errorCodes.LEADER_NOT_AVAILABLE;
  return {
    errorCode: hasLeader ? 0 : noLeader,
    partitionIndex: partition.partition,
    leaderId: hasLeader ? partition.leader : -1, // GUA-003, META-039
    leaderEpoch: partition.leaderEpoch, // META-008, META-038
    replicaNodes: partition.replicas, // ELE-034
    isrNodes: partition.isr,
    offlineReplicas: partition.offlineReplicas ?? partition.replicas.filter(isOffline), // META-029, REG-043
  };
}

/** Only versions 8 to 10 have the field. */
function clusterOperations(body: Body, apiVersion: number, access: Access): Answer {
  if (apiVersion < 8 || apiVersion > 10 || !body.includeClusterAuthorizedOperations) return {};
  return { clusterAuthorizedOperations: operationsOnCluster(access) }; // META-016
}
