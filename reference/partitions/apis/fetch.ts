/**
 * The Fetch API: applies the fetch session, the permissions and the quotas to a request, and builds its
 * response. `fetch/fetch.ts` reads the partitions, or waits for records.
 *
 * Shape   a handler made for the replicas of one node.
 * Units   `maxWaitMs` from the turn that read first.
 * Errors  those of fetch sessions; UNKNOWN_SERVER_ERROR for an unknown isolation level.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala#handleFetchRequest; KIP-227
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { monotonicMs } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { RACK_AWARE_SELECTOR } from '../../core/config/cross-checks.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { FetchableTopicResponse, PartitionData } from '../../core/protocol/generated/FetchResponse.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { type Access, accessOf } from '../../security/authorization/access.ts';
import { CLUSTER } from '../../security/authorization/operations.ts';
import { downConversion } from '../fetch/down-conversion.ts';
import { type FetchOutcome, releaseAll, serveFetch, splitTargets } from '../fetch/fetch.ts';
import {
  type FetchParams,
  type FetchSettings,
  type Isolation,
  isFollower,
  paramsOf,
  TOPIC_IDS_SINCE_VERSION,
} from '../fetch/fetch-params.ts';
import { limitedTo, responseBytes } from '../fetch/fetch-quota.ts';
import { delayIdleFetch, IdleFollowers } from '../fetch/idle-followers.ts';
import type { PartitionResult } from '../fetch/read-partition.ts';
import { RemoteFetch } from '../fetch/remote-fetch.ts';
import { heldBack, recordSent } from '../fetch/throttled-followers.ts';
import { FetchSessions, type SessionAnswer } from '../fetch-sessions/fetch-sessions.ts';
import { SessionCache } from '../fetch-sessions/session-cache.ts';
import { ReplicationThrottle } from '../replication/replication-throttle.ts';
import { LeaderHints } from './leader-hints.ts';
import type { PartitionContext } from './partition-context.ts';

type FetchRequest = Messages['FetchRequest'];
type FetchAnswer = Draft<Messages['FetchResponse']>;

/** Session ids are above 0. */
const SESSION_IDS = 0x7fff_ffff;
/** Since this version the response names the current leader (KIP-951). */
const LEADER_SINCE_VERSION = 16;

/**
 * Creates the Fetch handler. It resolves the fetch session and reads the partitions, and then responds at
 * once, or waits for more records or for the remote tier.
 * @requirement FET-046 FET-020
 */
export function fetchHandler({
  replicas,
  image,
  config,
  compression,
  random,
  quotas,
  remoteReader,
}: PartitionContext): ApiHandler<'Fetch'> {
  // Release 4.3 serves no consumer that needs older formats.
  const convert = config().layers.release === '3.9.2' ? downConversion(replicas, compression) : undefined;
  const slots = config().number('max.incremental.fetch.session.cache.slots');
  const drawId = () => 1 + random.draw('fetch-sessions', SESSION_IDS); // FSN-021
  const sessions = new FetchSessions(new SessionCache(slots, drawId), (id) => replicas.topicName(id));
  const throttle = new ReplicationThrottle('leader', replicas.nodeId, config);
  const idleFollowers = new IdleFollowers(replicas, image);

  return (request, respond, now) => {
    const { body, apiVersion, listenerName } = request;
    const wanted = paramsOf(body, apiVersion, settingsOf(config()));
    if (wanted === undefined) {
      respond.answer(errorResponse(errorCodes.UNKNOWN_SERVER_ERROR, body, apiVersion));
      return;
    }

    const isCounted = !quotas.isEmpty && !isFollower(wanted); // QTA-035
    const params = isCounted ? limitedTo(wanted, quotas.mostFetchedBytes(request)) : wanted;
    const session = sessions.begin(body, params, now.monotonicMs);
    if (typeof session === 'number') {
      respond.answer(errorResponse(session));
      return;
    }

    const access = accessOf(request);
    const follower =
      isFollower(params) && mayReplicate(access) ? idleFollowers.begin(body, params, now) : undefined;
    const { known: targets, unknown } =
      follower?.idle === undefined
        ? splitTargets(replicas, session.asked(), readableBy(access, params))
        : { known: follower.idle.targets, unknown: [] };

    const answer = (done: FetchOutcome, then: Now) => {
      if (isFollower(params)) recordSent(replicas, throttle, done.results, then);
      const throttleTimeMs = isCounted ? quotas.fetched(request, responseBytes(done), then) : 0;
      if (throttleTimeMs > 0) {
        releaseAll(done);
        respond.answer({ ...responseOf(session.throttled(), params.isolation, undefined), throttleTimeMs });
        return;
      }

      const fitted = convert?.(done, apiVersion) ?? done; // OLD-012
      const hints =
        apiVersion >= LEADER_SINCE_VERSION ? new LeaderHints(replicas, image(), listenerName) : undefined;
      const sent = session.answer([...fitted.results, ...unknown]);
      if (follower !== undefined && sent.errorCode === errorCodes.NONE && sent.results.length === 0)
        follower.unchanged = targets;
      respond.answer(responseOf(sent, params.isolation, hints));
    };

    const deadline = monotonicMs(now.monotonicMs + params.maxWaitMs);
    if (follower?.idle !== undefined) {
      delayIdleFetch({ replicas, params, targets, deadline, answer }, now);
      return;
    }

    const fetch = {
      replicas,
      params,
      targets: heldBack(replicas, throttle, params, targets, now),
      deadline,
      answer,
    };
    const waitsForRemoteTier = (first: FetchOutcome): boolean =>
      remoteReader !== undefined && RemoteFetch.begin(fetch, first, remoteReader, now);
    serveFetch(fetch, waitsForRemoteTier, now);
  };
}

// ACL-016
const mayReplicate = (access: Access): boolean => access.allows('ClusterAction', 'Cluster', CLUSTER);

/** Returns the test of whether the sender may read a topic. A follower may read every topic, or none. */
const readableBy = (access: Access, params: FetchParams): ((topic: string) => boolean) =>
  isFollower(params) ? () => mayReplicate(access) : (topic) => access.allows('Read', 'Topic', topic);

const settingsOf = (config: BrokerConfig): FetchSettings => ({
  fetchMaxBytes: config.fetchMaxBytes,
  selectsByRack: config.value('replica.selector.class') === RACK_AWARE_SELECTOR,
});

/**
 * Builds the Fetch response from the results. Partitions of one topic that follow each other share its entry,
 * as in the request.
 * @requirement FET-041
 */
function responseOf(
  { results, errorCode, sessionId }: SessionAnswer,
  isolation: Isolation,
  hints: LeaderHints | undefined,
): FetchAnswer {
  const responses: Draft<FetchableTopicResponse>[] = [];
  let partitions: Draft<PartitionData>[] = [];
  let last: PartitionResult['target'] | undefined;
  for (const result of results) {
    const { target } = result;
    if (last === undefined || last.topic !== target.topic || last.topicId !== target.topicId) {
      partitions = [];
      responses.push({ topic: target.topic ?? '', topicId: target.topicId, partitions });
    }
    last = target;
    partitions.push(partitionResponseOf(result, isolation, hints));
  }
  return { throttleTimeMs: 0, errorCode, sessionId, responses, nodeEndpoints: hints?.nodeEndpoints() };
}

const NO_RECORDS = new Uint8Array(0);

const partitionResponseOf = (
  result: PartitionResult,
  isolation: Isolation,
  hints: LeaderHints | undefined,
): Draft<PartitionData> => ({
  partitionIndex: result.target.partition,
  errorCode: result.errorCode,
  highWatermark: result.highWatermark,
  lastStableOffset: result.lastStableOffset,
  logStartOffset: result.logStartOffset,
  abortedTransactions: abortedOf(result, isolation),
  preferredReadReplica: result.preferredReplica ?? -1,
  records: result.records ?? NO_RECORDS, // FET-042
  divergingEpoch: result.diverging,
  currentLeader: needsLeaderHint(result)
    ? hints?.leaderOf(result.target.topic!, result.target.partition)
    : undefined,
});

/**
 * Whether the partition has an error with which the response names the current leader.
 * @requirement FET-037
 */
const needsLeaderHint = ({ errorCode }: PartitionResult): boolean =>
  errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER || errorCode === errorCodes.FENCED_LEADER_EPOCH;

/**
 * The value of `abortedTransactions` for one partition: the list for a successful read_committed, an empty
 * list for an unknown or forbidden topic, and otherwise null.
 */
function abortedOf(
  { errorCode, aborted }: PartitionResult,
  isolation: Isolation,
): PartitionResult['aborted'] | null {
  if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION || errorCode === errorCodes.UNKNOWN_TOPIC_ID)
    return []; // FET-039
  if (errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) return [];
  // FET-027: read_committed gets a list, which may be empty; read_uncommitted gets null.
  return isolation === 'read_committed' && errorCode === errorCodes.NONE ? aborted : null;
}

/**
 * Builds the response for an error of the whole request. If `request` is given and names its topics, each
 * partition repeats the error, for clients that know no top-level field for it.
 */
function errorResponse(errorCode: number, request?: FetchRequest, version = 0): FetchAnswer {
  const named = request !== undefined && version < TOPIC_IDS_SINCE_VERSION ? request.topics : [];
  const responses = named.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({
      partitionIndex: partition,
      errorCode,
      highWatermark: -1,
      lastStableOffset: -1,
      logStartOffset: -1,
      abortedTransactions: [],
      records: NO_RECORDS,
    })),
  }));
  return { throttleTimeMs: 0, errorCode, sessionId: 0, responses };
}
