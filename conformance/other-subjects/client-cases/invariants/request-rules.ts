/**
 * Checks the fields of a client's request against the earlier responses and the calls of its application. For
 * example, a Fetch must go to a broker that a response has named as the leader.
 *
 * Shape   pure. Each rule yields what is wrong with one request. The chapter on clients has the same table.
 */
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { asList } from '../../../driver/client/destinations.ts';
import type { ClientArgs, ClientOperation } from '../../../driver/subject/client-adapter.ts';
import type { Tree } from '../../../wire/tree.ts';
import { assignedPartitions } from '../other-members.ts';
import { partitionsIn } from '../proxy/answers.ts';
import type { Exchange } from '../proxy/proxy-connection.ts';
import type { Told } from './told.ts';

/** One request, with all that its client could know when it sent it. */
export interface Seen {
  readonly exchange: Exchange;
  readonly told: Told;
  /** The arguments of the calls that the applications had made when the request arrived. */
  calls<Name extends ClientOperation>(operation: Name): ClientArgs<Name>[];
}

export interface Broken {
  readonly requirement: RequirementId;
  /** It completes a sentence such as "its Fetch …". */
  readonly what: string;
  readonly partition?: number;
  /** The request with which this one disagrees. */
  readonly earlier?: Exchange;
}

export type Rule = (seen: Seen) => Iterable<Broken>;

const toLeader = /^(Produce|Fetch|ListOffsets|OffsetForLeaderEpoch)$/;
const toCoordinator = /^((Join|Sync|Leave)Group|Heartbeat|Offset(Commit|Fetch)|AddPartitionsToTxn|EndTxn)$/;

/**
 * Checks that a request goes to a leader or coordinator that a response has named, and names no partition
 * twice.
 */
function* destination({ exchange: { api, node, request }, told }: Seen): Iterable<Broken> {
  const requirement = 'CLT-102';
  const isForCoordinator = toCoordinator.test(api) || (api === 'InitProducerId' && request.transactionalId);
  const astray = `went to broker ${node}, which no response had named`;
  if (isForCoordinator && !told.coordinators.has(node))
    yield { requirement, what: `${astray} as the coordinator` };
  if (!toLeader.test(api)) return;
  const named = new Set<unknown>();
  for (const { topic, index: partition } of partitionsIn(request)) {
    const known = told.partition(topic, partition);
    if (told.nameOf(topic) === undefined) yield { requirement, what: 'has a topic id that no Metadata had' };
    else if (!known.brokers.has(node))
      yield { requirement, partition, what: `${astray} for partition ${partition}` };
    if (named.has(known)) yield { requirement, partition, what: `names partition ${partition} twice` };
    named.add(known);
  }
}

/** Checks that the leader epochs in a request agree with what the client was told. */
function* leaderEpochs({ exchange: { request }, told }: Seen): Iterable<Broken> {
  const requirement = 'CLT-102';
  for (const { topic, index: partition, row } of partitionsIn(request)) {
    const { highestEpoch, spans } = told.partition(topic, partition);
    const epoch = Number(row.lastFetchedEpoch ?? row.committedLeaderEpoch ?? row.leaderEpoch ?? -1);
    const highest = Math.max(epoch, Number(row.currentLeaderEpoch ?? -1));
    const has = (value: number): string => `has leader epoch ${value} for partition ${partition}`;
    if (highestEpoch >= 0 && highest > highestEpoch)
      yield { requirement, partition, what: `${has(highest)}, and responses had at most ${highestEpoch}` };
    const offset = Number(row.fetchOffset ?? row.committedOffset);
    const before = [...spans.values()].filter(({ first, last }) => first < offset && offset <= last + 1);
    if (epoch >= 0 && before.length > 0 && before.every((span) => span.epoch > epoch))
      yield { requirement, partition, what: `${has(epoch)}, and offset ${offset - 1} is of a later one` };
  }
}

/** Checks the ids with which a request identifies its sender, such as session, member and replica. */
function* identity({ exchange: { api, node, request }, told, calls }: Seen): Iterable<Broken> {
  const requirement = 'CLT-102';
  const { sessionId, sessionEpoch, memberId, groupId } = request;
  if (Number(sessionEpoch) > (told.sessions.get(`${node} ${sessionId}`) ?? -1) + 1)
    yield { requirement, what: `has the session epoch ${sessionEpoch}, to which no response had led` };
  const generation = request.generationId ?? request.generationIdOrMemberEpoch ?? -1;
  if (memberId && !told.generations.has(memberId))
    yield { requirement, what: 'has a member id that no JoinGroup response had' };
  else if (memberId && generation !== -1 && !told.generations.get(memberId)!.has(generation))
    yield { requirement, what: `has generation ${generation}, which this member had not joined` };
  if (groupId !== undefined && !calls('consumer.open').some(({ group }) => group === groupId))
    yield { requirement, what: 'names another group than that of the application' };
  const replicaId = request.replicaId ?? (request.replicaState as Tree | undefined)?.replicaId;
  if (api === 'Fetch' && Number(replicaId) >= 0)
    yield { requirement, what: `has the replica id ${replicaId} of a broker` };
}

/**
 * Checks the isolation level and the offsets of a request against the settings and what the client was told.
 */
function* offsets({ exchange: { api, request }, told, calls }: Seen): Iterable<Broken> {
  const requirement = 'CLT-103';
  const levels = calls('consumer.open').map(({ isolation }) => Number(isolation === 'read_committed'));
  if (api === 'Fetch' && !levels.includes(Number(request.isolationLevel ?? levels[0])))
    yield { requirement, what: `has the isolation level ${request.isolationLevel} in place of ${levels[0]}` };
  const seeks = calls('consumer.seek').flatMap((seek) => seek.offsets);
  for (const { topic, index: partition, row } of partitionsIn(request)) {
    const { reach, highWatermark } = told.partition(topic, partition);
    const sought = seeks.filter((seek) => seek.partition === partition).map(({ offset }) => offset);
    const limit = Math.max(0, reach, ...sought, api === 'Fetch' ? highWatermark : 0);
    const offset = row.fetchOffset ?? row.committedOffset;
    const what = `has offset ${offset} of partition ${partition}, and nothing had led beyond ${limit}`;
    if (Number(offset) > limit) yield { requirement, partition, what };
  }
}

/** Checks that a SyncGroup assigns no partition twice. */
function* assignment({ exchange: { api, request } }: Seen): Iterable<Broken> {
  if (api !== 'SyncGroup') return;
  const all = asList(request.assignments).flatMap((each) =>
    assignedPartitions(each.assignment as Uint8Array),
  );
  const keys = all.map(({ topic, partition }) => `${topic} ${partition}`);
  const { partition } = all.find((_, at) => keys.indexOf(keys[at]!) < at) ?? {};
  if (partition !== undefined) yield { requirement: 'CLT-104', what: `assigns partition ${partition} twice` };
}

/** Checks that EndTxn commits no transaction that the application has aborted. */
function* endOfTransaction({ exchange: { api, request }, calls }: Seen): Iterable<Broken> {
  if (api !== 'EndTxn' || !request.committed) return;
  const actions = calls('producer.transaction').map(({ action }) => action);
  // A library may still repeat a commit after the application has begun the next transaction.
  const current = actions.slice(actions.lastIndexOf('begin'));
  if (current.includes('abort') && !current.includes('commit'))
    yield { requirement: 'CLT-106', what: 'commits a transaction that the application has aborted' };
}

export const requestRules: readonly Rule[] = [
  destination,
  leaderEpochs,
  identity,
  offsets,
  assignment,
  endOfTransaction,
];
