/**
 * FindCoordinator: the coordinator of a group, a transactional id or a share partition.
 *
 * Shape   one verdict a key. The first request for a group or a transactional id creates the topic that they
 *         are stored in.
 * Errors  COORDINATOR_NOT_AVAILABLE while there is no coordinator; clients retry. OURS: always for share
 *         partitions. INVALID_REQUEST for a key type that the version does not support, or a malformed share
 *         key.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala#getCoordinator; KIP-699, KIP-932
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { clientAddress } from '../../cluster/metadata/client-address.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import type { Request } from '../../network/requests/handler.ts';
import { type Access, accessOf } from '../../security/authorization/access.ts';
import { CLUSTER, refusalCodes } from '../../security/authorization/operations.ts';
import { GROUP_TOPIC } from '../groups/group-coordinator.ts';
import { TRANSACTION_TOPIC } from '../transactions/transaction-coordinator.ts';
import type { CoordinatorContext } from './coordinator-context.ts';

const GROUP = 0;
const TRANSACTION = 1;
const SHARE = 2;
const FIRST_VERSION_WITH_SHARE = 6;
const FIRST_VERSION_WITH_KEYS = 4;

const NOT_AVAILABLE = 'The coordinator is not available.';
const MALFORMED =
  'This most likely occurs because of a request being malformed by the client library or the message was sent ' +
  'to an incompatible broker. See the broker logs for more details.';
/** `group:topicId:partition` */
const SHARE_KEY = /^.+:[A-Za-z0-9_-]{22}:\d+$/;

interface Verdict {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

const refused = (errorCode: number, errorMessage: string): Verdict => ({
  errorCode,
  errorMessage,
  nodeId: -1,
  host: '',
  port: -1, // WIRE-021
});

export function findCoordinatorHandler(context: CoordinatorContext): ApiHandler<'FindCoordinator'> {
  const ofGroup = coordinatorsIn(GROUP_TOPIC, context.groups, context);
  const ofTransaction = coordinatorsIn(TRANSACTION_TOPIC, context.transactions, context);
  const verdictOn = (key: string, keyType: number, request: Request): Verdict => {
    const { apiVersion, listenerName } = request;
    const forbidden = refusalOf(key, keyType, accessOf(request));
    if (forbidden !== undefined) return refused(forbidden, 'Authorization failed.');
    if (keyType === GROUP) return ofGroup(key, listenerName); // WIRE-026
    if (keyType === TRANSACTION) return ofTransaction(key, listenerName); // WIRE-027
    const isKnown = keyType === SHARE && apiVersion >= FIRST_VERSION_WITH_SHARE && SHARE_KEY.test(key);
    return isKnown
      ? refused(errorCodes.COORDINATOR_NOT_AVAILABLE, NOT_AVAILABLE) // TOP-026
      : refused(errorCodes.INVALID_REQUEST, MALFORMED); // TOP-027
  };
  return (request, respond) => {
    const { apiVersion, body } = request;
    if (apiVersion < FIRST_VERSION_WITH_KEYS) {
      respond.answer(verdictOn(body.key, body.keyType, request));
      return;
    }
    const coordinators = body.coordinatorKeys.map((key) => {
      const verdict = verdictOn(key, body.keyType, request);
      // Apache Kafka leaves the sentence out where each key has a verdict of its own, except for an unknown
      // kind.
      const errorMessage = isKind(body.keyType) ? '' : verdict.errorMessage;
      return { key, ...verdict, errorMessage };
    });
    respond.answer({ coordinators });
  };
}

/** Only brokers look for the coordinator of a share partition. */
function refusalOf(key: string, keyType: number, access: Access): number | undefined {
  if (keyType === SHARE)
    return access.allows('ClusterAction', 'Cluster', CLUSTER) ? undefined : refusalCodes.Cluster;
  if (!isKind(keyType)) return undefined;
  const type = keyType === GROUP ? 'Group' : 'TransactionalId';
  return access.allows('Describe', type, key) ? undefined : refusalCodes[type];
}

/**
 * The leader of a key's partition; the topic is created when a first key is looked for.
 * @requirement GRP-001 TXN-001
 */
function coordinatorsIn(
  topic: string,
  keys: { partitionOf(key: string): number | undefined },
  { controller, config, image, internalTopic }: CoordinatorContext,
) {
  let requested = false;
  const create = (): void => {
    if (requested) return;
    requested = true;
    const command = { topics: [internalTopic(topic)], validateOnly: false };
    controller.createTopics(command, ([created]) => {
      requested = false;
      if (created?.errorCode === errorCodes.INVALID_REPLICATION_FACTOR)
        config().layers.warn?.(
          `Clients cannot find a coordinator until ${topic} can be created: ${created.errorMessage}`,
        );
    });
  };
  return (key: string, listenerName: string | undefined): Verdict => {
    const partitions = image().topics.get(topic)?.partitions;
    if (partitions === undefined) create();
    const leader = partitions?.get(keys.partitionOf(key) ?? -1)?.leader ?? -1;
    const broker = image().brokers.get(leader);
    const endpoint = broker && clientAddress(broker, listenerName);
    if (broker === undefined || broker.fenced || endpoint === undefined)
      return refused(errorCodes.COORDINATOR_NOT_AVAILABLE, NOT_AVAILABLE); // GRP-002
    return { ...endpoint, errorCode: errorCodes.NONE, errorMessage: null, nodeId: broker.id };
  };
}

const isKind = (keyType: number): boolean =>
  keyType === GROUP || keyType === TRANSACTION || keyType === SHARE;
