/**
 * Decodes the requests and responses of a test, and passes each part to its *scope*: the partition, group or
 * transactional id that it is about.
 *
 * Errors  a request that cannot be decoded causes no event.
 */

import { GROUP_ID_NOT_FOUND } from '../../../../spec/protocol/generated/error-codes.ts';
import { asList } from '../../../driver/client/destinations.ts';
import type { TranscriptFrame } from '../../../driver/client/transcript.ts';
import { apisWithCredentials } from '../../../driver/security/credentials.ts';
import { noNode } from '../../../driver/security/foreign-changes.ts';
import { decodeRequest, decodeResponse, writtenVersion } from '../../../wire/request.ts';
import type { Tree, Value } from '../../../wire/tree.ts';
import type { ControlCall } from './cluster-watch.ts';
import { CoordinatedScope } from './coordinated-scope.ts';
import { Disturbances } from './disturbances.ts';
import { Effects } from './effects.ts';
import { Holders } from './holders.ts';
import { followerOf, type PartitionScope } from './partition-scope.ts';
import { type DecodedExchange, outcomeEventOf, type Request, type Scope } from './scope.ts';
import { listsAllTopics, Topics } from './topics.ts';
import { producerOf, unknownTransaction } from './transactions.ts';

/** The row of one partition in a request or a response. */
interface PartitionRow {
  readonly topic: string;
  readonly index: number;
  /** The topic with the index, such as `orders-0`. */
  readonly name: string;
  readonly row: Tree;
}

/** The brokers and the controller that a Metadata response names. */
interface Listing {
  readonly atMs: number;
  readonly brokers: readonly number[];
  readonly controller: number;
}

/** Requests by which the runner takes the place of a node, or removes one. */
const apisOfNodes: ReadonlySet<string> = new Set([
  'AlterPartition',
  'AssignReplicasToDirs',
  'BeginQuorumEpoch',
  'BrokerHeartbeat',
  'BrokerRegistration',
  'ControlledShutdown',
  'EndQuorumEpoch',
  'Envelope',
  'LeaderAndIsr',
  'StopReplica',
  'UnregisterBroker',
  'UpdateMetadata',
  'Vote',
]);

export class Scopes {
  readonly topics = new Topics();
  readonly disturbances = new Disturbances();
  readonly effects = new Effects();
  /** Each change of the active controller that DescribeQuorum has shown. Metadata may name any broker. */
  readonly controllers: { readonly atMs: number; readonly node: number }[] = [];
  /**
   * Each change of the brokers or the controller in Metadata. Only in ZooKeeper mode is that the active one.
   */
  readonly listings: Listing[] = [];
  /** When Metadata was last answered. */
  listedMs = 0;
  /** The leaders and in-sync replicas of `__consumer_offsets`, whenever all its partitions had a leader. */
  readonly offsetsHolders = new Holders();
  /** Whether the test has sent a request in place of a broker or controller, which may destroy any data. */
  hasFakeNode = false;
  readonly #coordinated = new Map<string, CoordinatedScope>();
  readonly #requests = new WeakMap<TranscriptFrame, Request>();

  get coordinated(): CoordinatedScope[] {
    return [...this.#coordinated.values()];
  }

  get all(): Scope[] {
    return [
      ...[...this.topics.states.keys()].flatMap((name) => this.topics.partitionsOf(name)),
      ...this.coordinated,
    ];
  }

  /**
   * Decodes a request, and tells the scopes that it concerns. It may take effect from now on, whether or not
   * a response follows. A request that only a node would send sets `hasFakeNode`.
   */
  sent(frame: TranscriptFrame): void {
    const sent = decodedRequest(frame);
    if (!sent) return;
    this.#requests.set(frame, sent);

    const { api, request } = sent;
    const isOfNode = apisOfNodes.has(api) && (request.brokerId ?? request.voterId) !== noNode;
    this.hasFakeNode ||= isOfNode || (api === 'Fetch' && followerOf(request) >= 0);

    this.topics.sending(sent);
    if (api === 'Produce' || api === 'DeleteRecords') this.#noteSentEntries(sent);
    else if (api === 'OffsetCommit' || api === 'TxnOffsetCommit') this.#noteSentCommits(sent);
    else if (api === 'ListOffsets' || api === 'OffsetFetch') this.#noteQuestions(sent);
    else if (api === 'WriteTxnMarkers') this.#noteSentMarkers(sent);
    else if (api === 'EndTxn') this.#transactionalScope(request.transactionalId).transactions.ending(sent);
    else for (const group of this.#groupsDeletedBy(sent)) group.deleting();
  }

  /**
   * Decodes the response to a request that `sent` has seen, applies it to its scopes, and returns the
   * exchange. Without such a request or a second frame it does nothing, and returns `undefined`.
   */
  read(frames: readonly TranscriptFrame[], calls: readonly ControlCall[]): DecodedExchange | undefined {
    const sent = frames[0] && this.#requests.get(frames[0]);
    if (!sent || frames.length < 2) return undefined;
    const decoded = withResponse(sent, frames, calls);
    const { api, request } = decoded;
    this.topics.read(decoded);
    this.disturbances.read(decoded);
    this.effects.read(decoded);
    if (decoded.response) for (const group of this.#groupsDeletedBy(sent)) group.deleted();
    if (api === 'Metadata') this.#readOffsetsHolders(decoded);
    if (api === 'Metadata') this.#readListing(decoded);
    if (api === 'DescribeQuorum') this.#readController(decoded);

    if (api === 'Metadata' || api === 'DescribeTopicPartitions') this.#readLeaders(decoded);
    else if (api === 'FindCoordinator') this.#readCoordinators(decoded);
    else if (api === 'OffsetFetch') this.#readFetchedOffsets(decoded);
    else if (api === 'OffsetCommit' || api === 'TxnOffsetCommit') this.#readCommits(decoded);
    else if (api !== 'Produce' && (request.groupId || transactionalIdOf(request)))
      this.#readCoordinated(decoded);
    else this.#readPartitions(decoded);
    return decoded;
  }

  /** Reads an exchange a second time, without any effect on the scopes. */
  readAgain(frames: readonly TranscriptFrame[]): DecodedExchange | undefined {
    const scratch = new Scopes();
    for (const [id, name] of this.topics.names) scratch.topics.names.set(id, name);
    if (frames[0]) scratch.sent(frames[0]);
    return scratch.read(frames, []);
  }

  /**
   * Passes each entry of a Produce or DeleteRecords request to its partition. It sets `hasInvalidBatch` of a
   * partition that the request names twice.
   */
  #noteSentEntries(sent: Request): void {
    const named = new Set<string>();
    for (const part of this.#rowsIn(sent.request)) {
      const scope = this.#partition(part);
      scope.sending(sent, part.row);
      // A response does not say which of two entries for one partition it acknowledges.
      scope.hasInvalidBatch ||= named.has(part.name);
      named.add(part.name);
    }
  }

  /**
   * Tells the partitions of a ListOffsets request, or the groups of an OffsetFetch, that it is being sent.
   */
  #noteQuestions(sent: Request): void {
    const { api, request } = sent;
    if (api === 'ListOffsets')
      for (const part of this.#rowsIn(request)) this.#partition(part).listing(sent, part.row);
    else
      for (const { groupId } of [request, ...asList(request.groups)])
        for (const { proof } of this.#coordinated.get(`group ${groupId}`)?.offsets ?? []) proof.asking(sent);
  }

  #groupsDeletedBy({ api, request }: Request): CoordinatedScope[] {
    if (api === 'OffsetDelete') return [this.#groupScope(request.groupId)];
    return api === 'DeleteGroups'
      ? (request.groupsNames as readonly string[]).map((id) => this.#groupScope(id))
      : [];
  }

  /**
   * Marks the outcomes of transactions as unknown in the partitions to which the case sends WriteTxnMarkers.
   * A marker for an internal topic also sets `hasFakeNode`.
   */
  #noteSentMarkers({ request }: Request): void {
    for (const { name, partitionIndexes } of asList(request.markers).flatMap(({ topics }) =>
      asList(topics),
    )) {
      this.hasFakeNode ||= String(name).startsWith('__');
      for (const index of partitionIndexes as readonly number[])
        this.topics.partition(String(name), index).log.knowsOutcomes = false;
    }
  }

  /**
   * Passes each offset of an OffsetCommit or TxnOffsetCommit request to its group. An OffsetCommit below
   * version 2, or with a retention time, also sets the group's `mayExpire`.
   */
  #noteSentCommits(sent: Request): void {
    const { api, version, request } = sent;
    const group = this.#groupScope(request.groupId);
    // Old versions store the offset in ZooKeeper, or choose when it expires.
    if (api === 'OffsetCommit') group.mayExpire ||= version < 2 || Number(request.retentionTimeMs) >= 0;
    const transaction = api === 'TxnOffsetCommit' ? unknownTransaction() : undefined;
    for (const { topic, index, row } of this.#rowsIn(request))
      group.offsetOf(topic, index).sending(sent, Number(row.committedOffset), transaction);
  }

  /**
   * Passes the metadata of each partition, or the error of its topic, to its scope and to the disturbances.
   */
  #readLeaders(decoded: DecodedExchange): void {
    const topics = asList(decoded.response?.topics).filter(
      ({ name }) => !listsAllTopics(decoded) || this.topics.states.has(String(name)),
    );
    for (const part of this.#rowsIn({ topics })) {
      const scope = this.#partition(part);
      scope.described(decoded, part.row);
      // A new topic with the same name may have another leader.
      if (!scope.topic.wasDeleted) this.disturbances.described(decoded, scope, part.row);
    }
    for (const { name, errorCode } of topics.filter((each) => each.errorCode))
      for (const scope of this.topics.partitionsOf(String(name)))
        scope.add(decoded, outcomeEventOf(decoded, errorCode));
  }

  /**
   * Passes each partition's part of a response, such as one to Produce, Fetch or ListOffsets, to its scope.
   */
  #readPartitions(decoded: DecodedExchange): void {
    const { api, request, response } = decoded;
    for (const [asked, row] of this.#pairsIn(decoded)) {
      const scope = this.#partition(asked);
      const errorCode = Number(row?.errorCode || response?.errorCode || 0);
      const writer = request.transactionalId ? this.#transactionalScope(request.transactionalId) : undefined;
      if (writer) scope.related.add(writer);
      if (!row || errorCode !== 0) scope.refused(decoded, asked.row, errorCode);
      else if (api === 'Produce') {
        scope.acknowledged(decoded, asked.row, row, writer?.transactions);
        this.effects.acknowledged(decoded, scope);
      } else if (api === 'Fetch') this.effects.served(decoded, scope.served(decoded, asked.row, row));
      else if (api === 'ListOffsets') scope.listed(decoded, asked.row, row);
      else if (api === 'DeleteRecords') scope.deletedRecords(decoded, row);
      else scope.add(decoded, { ...outcomeEventOf(decoded, 0), text: `answers ${api}${resultText(row)}` });
    }
  }

  #readOffsetsHolders(decoded: DecodedExchange): void {
    const topic = asList(decoded.response?.topics).find(({ name }) => name === '__consumer_offsets');
    const nodes = new Set(
      asList(topic?.partitions).flatMap(({ leaderId, isrNodes }) => [
        Number(leaderId),
        ...(isrNodes as number[]),
      ]),
    );
    if (nodes.size > 0 && !nodes.has(-1)) this.offsetsHolders.note(decoded, [...nodes]);
  }

  #readListing({ response, atMs }: DecodedExchange): void {
    if (response === undefined) return;
    const brokers = asList(response.brokers)
      .map(({ nodeId }) => Number(nodeId))
      .sort((a, b) => a - b);
    const controller = Number(response.controllerId ?? -1);
    const last = this.listings.at(-1);
    this.listedMs = atMs;
    if (controller !== last?.controller || `${brokers}` !== `${last.brokers}`)
      this.listings.push({ atMs, brokers, controller });
  }

  #readController({ response, atMs }: DecodedExchange): void {
    const [row] = asList(asList(response?.topics)[0]?.partitions);
    const node = row?.errorCode === 0 ? Number(row.leaderId) : -1;
    if (node >= 0 && node !== this.controllers.at(-1)?.node) this.controllers.push({ atMs, node });
  }

  /** Passes each result of FindCoordinator to its group or transactional id, and to the disturbances. */
  #readCoordinators(decoded: DecodedExchange): void {
    const { request, response } = decoded;
    const batch = asList(response?.coordinators);
    for (const { key, errorCode, nodeId } of batch.length > 0 ? batch : [{ ...request, ...response }]) {
      const scope = request.keyType === 1 ? this.#transactionalScope(key) : this.#groupScope(key);
      const isFound = response && !errorCode;
      if (isFound) scope.located(decoded, Number(nodeId));
      else scope.add(decoded, outcomeEventOf(decoded, errorCode));
      if (isFound) this.disturbances.located(decoded, scope, 'coordinator', Number(nodeId));
    }
  }

  /** Passes each acknowledgement or error of OffsetCommit and TxnOffsetCommit to the group. */
  #readCommits(decoded: DecodedExchange): void {
    const { groupId, transactionalId } = decoded.request;
    const scope = this.#groupScope(groupId);
    const writer = transactionalId ? this.#transactionalScope(transactionalId) : undefined;
    if (writer) scope.related.add(writer);
    for (const [{ name, row: asked }, row] of this.#pairsIn(decoded)) {
      if (row?.errorCode === 0)
        scope.committed(
          decoded,
          name,
          Number(asked.committedOffset),
          writer?.transactions.of(decoded, producerOf(decoded.request)),
        );
      else scope.refused(decoded, row?.errorCode, name);
    }
  }

  /** Passes each offset or error of OffsetFetch to its group. An unknown group has no offsets. */
  #readFetchedOffsets(decoded: DecodedExchange): void {
    const { request, response } = decoded;
    const batch = asList((response ?? request).groups);
    for (const group of batch.length > 0 ? batch : [{ ...request, ...response }]) {
      const scope = this.#groupScope(group.groupId);
      const answer = group.errorCode === GROUP_ID_NOT_FOUND ? withoutOffsets(request, group.groupId) : group;
      const rows = response && !answer.errorCode ? this.#rowsIn(answer) : [];
      if (rows.length === 0) scope.refused(decoded, group.errorCode);
      for (const { topic, name, row } of rows) {
        const wasDeleted = this.topics.states.get(topic)?.wasDeleted ?? false;
        if (row.errorCode === GROUP_ID_NOT_FOUND) scope.fetched(decoded, name, -1, wasDeleted);
        else if (row.errorCode) scope.refused(decoded, row.errorCode, name);
        else scope.fetched(decoded, name, Number(row.committedOffset), wasDeleted);
      }
    }
  }

  /**
   * Passes any other response of a coordinator, such as one to JoinGroup or EndTxn, to its group or
   * transactional id.
   */
  #readCoordinated(decoded: DecodedExchange): void {
    const { api, request, response } = decoded;
    const id = transactionalIdOf(request);
    const scope = id ? this.#transactionalScope(id) : this.#groupScope(request.groupId);
    const errorCode = firstError(response);
    if (api === 'EndTxn' && response) scope.transactions.answered(decoded);
    if (!response || errorCode) scope.add(decoded, outcomeEventOf(decoded, errorCode));
    else if (api === 'JoinGroup') scope.joined(decoded, Number(response.generationId));
    else if (api === 'ConsumerGroupHeartbeat') scope.heartbeat(decoded, response);
    else if (api === 'InitProducerId') scope.initialized(decoded, response);
    else if (api === 'EndTxn') scope.ended(decoded);
    else {
      const of = request.generationId === undefined ? '' : ` of generation ${request.generationId}`;
      scope.add(decoded, { kind: 'other', text: `accepts ${api}${of}`, caption: 'accepted' });
    }
  }

  /** Each partition of the request, with its row in the response. */
  #pairsIn({ request, response }: DecodedExchange): (readonly [PartitionRow, Tree | undefined])[] {
    const answered = new Map(this.#rowsIn(response).map(({ name, row }) => [name, row]));
    return this.#rowsIn(request).map((asked) => [asked, answered.get(asked.name)]);
  }

  /** Returns the partition entries of a request or response, whatever its API calls them. */
  #rowsIn(message: Tree = {}): PartitionRow[] {
    return asList(message.topics ?? message.topicData ?? message.responses).flatMap((each) => {
      const topic = this.topics.nameOf(each);
      return asList(each.partitions ?? each.partitionData ?? each.partitionResponses).flatMap((row) => {
        const index = row.partitionIndex ?? row.index ?? row.partition;
        return index === undefined ? [] : [{ topic, index: Number(index), name: `${topic}-${index}`, row }];
      });
    });
  }

  #partition({ topic, index }: PartitionRow): PartitionScope {
    return this.topics.partition(topic, index);
  }

  #groupScope(id: Value | undefined): CoordinatedScope {
    return this.#coordinated.getOrInsertComputed(
      `group ${id}`,
      () => new CoordinatedScope('group', String(id)),
    );
  }

  #transactionalScope(id: Value | undefined): CoordinatedScope {
    return this.#coordinated.getOrInsertComputed(
      `transactional id ${id}`,
      () => new CoordinatedScope('transactional id', String(id)),
    );
  }
}

const transactionalIdOf = (request: Tree): Value | undefined =>
  request.transactionalId || request.v3AndBelowTransactionalId;

/** Describes the result of OffsetForLeaderEpoch for a partition. Empty for other APIs. */
const resultText = ({ leaderEpoch, endOffset }: Tree): string =>
  endOffset === undefined ? '' : `: epoch ${leaderEpoch} ends at offset ${endOffset}`;

/** The first error code at any depth. */
export function firstError(message: Tree = {}): Value | undefined {
  const rows = Object.values(message)
    .flatMap(asList)
    .filter((row) => typeof row === 'object');
  return (
    message.errorCode || message.partitionErrorCode || rows.map((row) => firstError(row ?? {})).find(Boolean)
  );
}

/** Decodes a request frame. Returns `undefined` if it is unreadable, has no time or carries credentials. */
function decodedRequest({ api, version = 0, node, atMs, bytes }: TranscriptFrame): Request | undefined {
  if (atMs === undefined || api === undefined || apisWithCredentials.has(api)) return undefined;
  const request = bodyIfDecodable(() => decodeRequest(bytes));
  return request && { api, version, node: node!, sentMs: atMs, request };
}

/** Combines a request with its decoded response and the faults before it. */
function withResponse(
  sent: Request,
  frames: readonly TranscriptFrame[],
  calls: readonly ControlCall[],
): DecodedExchange {
  const { api, version, sentMs, request } = sent;
  const { bytes, node, atMs } = frames[1]!;
  return {
    api,
    version,
    sentMs,
    request,
    node: node!,
    atMs: atMs!,
    lastFaultMs: calls.findLast((call) => call.atMs < atMs!)?.atMs,
    response: bodyIfDecodable(() => decodeResponse(api, writtenVersion(sent, bytes), bytes)),
    frames,
    hasRestarted: (id, sinceMs) =>
      calls.some(
        (call) =>
          call.operation === 'node.start' &&
          call.args.node === id &&
          call.atMs > sinceMs &&
          call.atMs < sentMs,
      ),
    events: [],
  };
}

function bodyIfDecodable(decode: () => { readonly body: Tree }): Tree | undefined {
  try {
    return decode().body;
  } catch {
    return undefined;
  }
}

/** Returns the answer to an OffsetFetch request in which the group has no offset for any partition. */
function withoutOffsets(request: Tree, groupId: Value | undefined): Tree {
  const asked = asList(request.groups).find((group) => group.groupId === groupId) ?? request;
  const topics = asList(asked.topics).map(({ partitionIndexes = [], ...topic }) => ({
    ...topic,
    partitions: (partitionIndexes as readonly number[]).map((partitionIndex) => ({
      partitionIndex,
      committedOffset: -1n,
    })),
  }));
  return { topics };
}
