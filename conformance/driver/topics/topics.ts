/**
 * Creates the topics of cases with CreateTopics, or by auto-creation if the subject lacks it. On a single
 * node it waits until every partition has a leader.
 *
 * Shape   on a cluster of several nodes the partitions are assigned to the first node, which cases connect
 *         to. If the broker refuses that request with any error, it is sent again without the assignment.
 * Errors  the case is inconclusive if the topic cannot be created, and untestable if the broker rejects its
 *         configuration.
 * Source  OURS: brokers return NOT_LEADER_OR_FOLLOWER for a while after CreateTopics, so ListOffsets is
 *         repeated until it succeeds.
 */

import { errorName, errorText } from '../../../spec/protocol/errors.ts';
import { harmless } from '../../wire/harmless.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Requester, TopicOptions } from '../client/client.ts';
import { asList } from '../client/destinations.ts';
import { CaseEnded, hasCause, unexpected, untestable } from '../endings.ts';
import { perform } from '../subject/perform.ts';
import { needsTopicIds, onlyRemovedVersions, versionUpTo } from '../subject/ranges.ts';
import type { Session } from '../subject/session.ts';
import { runningNodes } from '../subject/session.ts';
import { thresholds } from '../thresholds.ts';
import { defaultsToSet } from './defaults.ts';
import { assignedTo } from './leaders.ts';
import { isDefault, settingsToTry } from './topic-settings.ts';

/** The topic id that means "none". */
export const zeroTopicId = 'AAAAAAAAAAAAAAAAAAAAAA';
/** The start of the reason with which a case ends if it gets no topic. A colon and the cause follow. */
export const noTopic = 'the topic that the case needs could not be created';
const notController = 41;
/** Also the answer while a topic of this name is still being deleted. */
const topicAlreadyExists = 36;
const timeoutMs = 30_000;

export interface Creation {
  /** The zero id if the subject has no topic ids. */
  readonly topicId: string;
  /** The settings that the subject has accepted, and those in its response. */
  readonly accepted?: Readonly<Record<string, string>>;
  readonly described?: readonly Tree[];
  /** It has accepted a manual assignment. */
  readonly isAssigned?: boolean;
}

/**
 * Creates the topic, or only looks up the id of the user's existing one. A failure ends the case: as
 * untestable or inapplicable if the subject does not offer such a topic, and otherwise as inconclusive.
 */
export async function createTopic(
  session: Session,
  connection: Requester,
  name: string,
  options: TopicOptions,
): Promise<Creation> {
  // A broker without both APIs cannot have topics yet, so it is no use to wait for Metadata to create one.
  if (!session.advertised.has('CreateTopics') && !session.advertised.has('Produce'))
    throw new CaseEnded({
      kind: 'inapplicable',
      reason: 'the subject offers neither CreateTopics nor Produce',
    });

  try {
    if (name === session.existingTopic?.name) return { topicId: await topicIdOf(session, connection, name) };
    return await create(session, connection, name, options);
  } catch (error) {
    if (!(error instanceof CaseEnded)) throw error;
    const { ending } = error;
    const isPlain = (options.partitions ?? 1) === 1 && !options.configs && !options.replicas;
    // An account that gets no topic at all can test almost nothing, so its run must not end with 0.
    if (isPlain && ending.kind === 'untestable' && ['permission', 'policy'].includes(ending.cause)) {
      const key = isPolicyRefusal(error) ? 'replicationFactor' : 'prefix';
      const reason = `${ending.reason}; limits.${key} in a subject file may help`;
      throw new CaseEnded({ kind: 'untestable', cause: 'evidence', reason, refusedTopic: name });
    }

    if (ending.kind !== 'unexpected') throw error;
    throw new CaseEnded({
      kind: 'inconclusive',
      cause: 'no-topic',
      reason: `${noTopic}: ${error.message}`,
      ...(isPlain ? { refusedTopic: name } : {}),
    });
  }
}

const isPolicyRefusal = (error: unknown): boolean => hasCause(error, 'policy');

export const isConfigRefusal = (error: unknown): boolean => hasCause(error, 'setting');

/** The error of a refusal, with the start of the broker's `error_message`. */
const withMessage = (code: number, message: unknown): string =>
  message ? `${errorText(code)}: ${harmless(String(message).slice(0, 300))}` : errorText(code);

/** Whether the node that creates the topic also serves it. Of others, the caller has to find the leaders. */
export const isOnOneNode = (session: Session, options: TopicOptions): boolean =>
  options.replicas === undefined && session.nodes.length < 2;

/** Creates the topic, waits for its leaders on a single node, and looks up its id. */
async function create(
  session: Session,
  connection: Requester,
  name: string,
  options: TopicOptions,
): Promise<Creation> {
  const created = await createWithAcceptedSettings(
    session,
    connection,
    name,
    options,
    settingsToTry(options),
  );
  if (isOnOneNode(session, options)) await waitUntilLed(session, connection, name, options.partitions ?? 1);
  return { ...created, topicId: created.topicId ?? (await topicIdOf(session, connection, name)) };
}

/**
 * Creates the topic with the first of these sets of settings that the subject accepts. Without CreateTopics
 * it lets Metadata create the topic.
 */
async function createWithAcceptedSettings(
  session: Session,
  connection: Requester,
  name: string,
  options: TopicOptions,
  [configs = {}, ...fewer]: ReturnType<typeof settingsToTry>,
): Promise<Partial<Creation>> {
  const range = session.common('CreateTopics');
  if (!range) {
    const topicId = await createByMetadata(session, connection, name, {
      ...options,
      configs: fewer.at(-1) ?? configs,
    });
    return topicId === undefined ? {} : { topicId };
  }

  try {
    const created = await createByRequest(session, connection, Math.min(range.max, 7), name, {
      ...options,
      configs,
    });
    return { ...created, accepted: configs };
  } catch (error) {
    if (fewer.length === 0 || !isConfigRefusal(error)) throw error;
    return await createWithAcceptedSettings(session, connection, name, options, fewer);
  }
}

/**
 * Creates the topic with CreateTopics. It repeats the request after a transient error, and without the manual
 * assignment if that is refused. Any other error ends the case.
 */
async function createByRequest(
  session: Session,
  connection: Requester,
  version: number,
  name: string,
  options: TopicOptions,
): Promise<Partial<Creation>> {
  const defaults = options.subjectDefaults ? {} : await defaultsToSet(session, connection);
  const settings = { ...defaults, ...options.configs };
  const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }));

  const [, ...others] = session.nodes;
  const first = session.nodes.slice(0, session.limits?.replicationFactor ?? 1).map(({ id }) => id);
  const partitions = options.partitions ?? 1;
  const anywhere: Tree = {
    numPartitions: partitions,
    replicationFactor: options.replicas?.length ?? 1,
    assignments: [],
  };
  const brokers = options.replicas ?? (others.length > 0 ? first : undefined);
  const mayAssign = brokers !== undefined && !session.learnt?.ignoresAssignments;
  let usesAssignment = mayAssign;
  let refusalsOfReplicas = 0;

  for (let attempt = 0; ; attempt++) {
    const where = usesAssignment ? assignedTo(brokers!, partitions) : anywhere;
    const topics = [{ name, configs, ...where }];
    const body = await connection
      .call('CreateTopics', version, { topics, timeoutMs })
      .catch((error: unknown) => {
        // A policy may forbid assignments, and allow the topic without one.
        if (usesAssignment && isPolicyRefusal(error)) return undefined;
        throw error;
      });
    if (body === undefined) {
      usesAssignment = false;
      continue;
    }

    const result = body.topics[0];
    const code = result?.errorCode;
    if (result?.errorCode === 0) {
      const { topicId, configs: described } = result;
      return {
        ...(topicId && topicId !== zeroTopicId && { topicId }),
        described: described ?? [],
        isAssigned: usesAssignment,
      };
    }

    if ((code === notController || code === topicAlreadyExists) && attempt < 50) {
      await perform(session.subject, 'time.advance', { ms: 100 });
      continue;
    }
    if (typeof code !== 'number') return unexpected('not-created', 'the response has no entry for it');
    const named = errorName(code);
    const refusal = withMessage(code, result?.errorMessage);
    // After REQUEST_TIMED_OUT the topic may exist.
    if (usesAssignment && named !== 'REQUEST_TIMED_OUT') {
      usesAssignment = false; // Some brokers reject manual assignments, each with its own error.
      continue;
    }

    if (named === 'INVALID_REPLICATION_FACTOR') {
      await requireRunningBrokers(session, connection, refusal);
      // A fenced broker may have returned before Metadata was read, so only a second refusal counts.
      if (++refusalsOfReplicas === 1) {
        usesAssignment = mayAssign;
        continue;
      }
    }
    if (options.replicas && (named === 'INVALID_REPLICATION_FACTOR' || named === 'INVALID_REQUEST'))
      untestable(
        'declined',
        `the subject refuses to put a topic on the brokers that the case has chosen: ${refusal}`,
      );
    const mayNeedOtherFactor = session.nodes.length > 1 && !session.limits?.replicationFactor;
    if (named === 'INVALID_REPLICATION_FACTOR' && mayNeedOtherFactor)
      unexpected(
        'not-created',
        `${refusal}; if the cluster needs a value other than 1, state it as limits.replicationFactor`,
      );
    if (configs.length > 0 && named === 'INVALID_CONFIG') {
      untestable(
        'setting',
        `the subject refuses the topic configuration ${JSON.stringify(settings)}: ${refusal}`,
      );
    }
    unexpected('not-created', refusal);
  }
}

/**
 * Lets Metadata create the topic, and returns its id if it has one. The case is untestable if it needs more
 * than a default topic, or if none appears.
 */
async function createByMetadata(
  session: Session,
  connection: Requester,
  name: string,
  options: TopicOptions,
): Promise<string | undefined> {
  const { partitions = 1, mayHaveMore, configs = {}, replicas } = options;
  const removed = onlyRemovedVersions(session, 'CreateTopics');
  const cannot = removed ?? 'without CreateTopics a topic cannot be given partitions or a configuration';
  const hasDefaults = Object.entries(configs).every(([key, value]) => isDefault(key, value));
  if ((partitions !== 1 && !mayHaveMore) || !hasDefaults || replicas) untestable('declined', cannot);

  const range = session.common('Metadata');
  if (!range || range.max < 1)
    untestable('declined', 'the subject offers neither CreateTopics nor a Metadata that creates topics');
  const version = versionUpTo(range, 12);

  for (let attempt = 0; attempt < 100; attempt++) {
    const body = await connection.call('Metadata', version, {
      topics: [{ name }],
      ...(version >= 4 ? { allowAutoTopicCreation: true } : {}),
    });
    const topic = body.topics[0];
    if (topic?.errorCode === 0 && topic.partitions.length > 0) {
      if (topic.partitions.length < partitions) untestable('declined', cannot);
      return typeof topic.topicId === 'string' ? topic.topicId : undefined;
    }
    await perform(session.subject, 'time.advance', { ms: 50 });
  }

  return untestable(
    'declined',
    removed ?? 'the subject has no CreateTopics and did not create the topic on Metadata',
  );
}

/**
 * Repeats ListOffsets until every partition answers without an error. A timeout makes the case inconclusive.
 * Without ListOffsets it returns at once.
 */
async function waitUntilLed(
  session: Session,
  connection: Requester,
  name: string,
  partitions: number,
): Promise<void> {
  const range = session.common('ListOffsets');
  if (!range) return;
  const version = versionUpTo(range, 7);
  const asked = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    timestamp: -1n,
  }));

  let last: unknown;
  for (let attempt = 0; attempt < thresholds.recoveryMs / 100; attempt++) {
    const body = await connection.call('ListOffsets', version, {
      replicaId: -1,
      topics: [{ name, partitions: asked }],
    });
    const rows = body.topics.flatMap((topic) => topic.partitions);
    last = rows.find((row) => row.errorCode !== 0)?.errorCode;
    if (last === undefined && rows.length === partitions) return;
    await perform(session.subject, 'time.advance', { ms: Math.min(20 + attempt * 5, 100) });
  }

  const named = typeof last === 'number' ? errorText(last) : 'ListOffsets lacks a partition';
  throw new CaseEnded({
    kind: 'inconclusive',
    cause: 'no-topic',
    reason: `${noTopic}: it gets no leader: ${named}`,
  });
}

/** The topic's id from Metadata v10 or newer, or the zero id if the subject has no topic ids. */
export async function topicIdOf(session: Session, connection: Requester, name: string): Promise<string> {
  const range = session.common('Metadata');
  if (!range || range.max < 10) return zeroTopicId;
  const version = versionUpTo(range, 12);
  const body = await connection.call('Metadata', version, {
    topics: [{ name }],
    allowAutoTopicCreation: false,
  });
  const id = body.topics[0]?.topicId;
  return typeof id === 'string' ? id : zeroTopicId;
}

/** Whether the request names a topic by the zero id. */
export const hasZeroTopicId = (api: string, version: number, body: Tree): boolean =>
  needsTopicIds(api, version) &&
  [body, ...asList(body.groups)]
    .flatMap(({ topics, topicData }) => asList(topics ?? topicData))
    .some(({ topicId }) => topicId === zeroTopicId);

/**
 * Ends the case with `not-created` if Metadata lists fewer brokers than are running. A controller refuses
 * replicas while it has fenced brokers for late heartbeats. That says nothing about what it supports.
 */
async function requireRunningBrokers(
  session: Session,
  connection: Requester,
  refusal: string,
): Promise<void> {
  const range = session.common('Metadata');
  if (!range || session.nodes.length === 1) return;
  const { brokers } = await connection.call('Metadata', range.max, { topics: [] });
  if (brokers.length < runningNodes(session).length)
    unexpected('not-created', `${refusal}, while Metadata listed only ${brokers.length} brokers`);
}
