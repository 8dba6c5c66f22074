/**
 * Connections to single controllers, and the state of their quorum.
 *
 *     const { leader } = await untilLed(context);
 *     const controller = await ControllerConnection.open(context, leader);
 *     const { errorCode } = await controller.call('BrokerHeartbeat', body);
 *
 * Errors  a cluster whose controllers are also brokers ends the case as untestable: clients do not reach
 *         them.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { FetchRequest } from '../../../spec/protocol/generated/message-types.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection, RequestOptions } from '../../driver/client/client.ts';
import { unexpected } from '../../driver/endings.ts';
import { apiNameOf, commonRange, specifiedRange } from '../../driver/subject/ranges.ts';
import { preparation } from '../../driver/waits.ts';
import type { Api, Draft, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';

type Surroundings = Pick<CaseContext, 'client' | 'cluster' | 'untestable'>;

/** The newest release of the specification; the controller's own versions limit it. */
const release = newestRelease;
const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };

/** The topic of the metadata log. */
export const metadataTopic = '__cluster_metadata';
/** The body of a DescribeQuorum about it. */
export const ofMetadataLog = { topics: [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }] };
const metadataTopicId = 'AAAAAAAAAAAAAAAAAAAAAQ';

/** A connection that uses the newest version of each API that both sides know. */
export class ControllerConnection {
  readonly node: number;
  readonly #connection: Connection;
  readonly #versions: ReadonlyMap<string, number>;

  private constructor(node: number, connection: Connection, versions: ReadonlyMap<string, number>) {
    this.node = node;
    this.#connection = connection;
    this.#versions = versions;
  }

  /** Connects to a controller, and negotiates the versions of its APIs. */
  static async open({ client }: Pick<Surroundings, 'client'>, node: number): Promise<ControllerConnection> {
    const connection = await client.connect(node);
    const { apiKeys } = await connection.call('ApiVersions', 3, software);
    const versions = new Map<string, number>();
    for (const { apiKey, minVersion, maxVersion } of apiKeys) {
      const name = apiNameOf(apiKey);
      if (name === undefined) continue;
      const offered = { min: minVersion, max: maxVersion };
      const common = commonRange(offered, specifiedRange(name, release));
      if (common) versions.set(name, common.max);
    }
    return new ControllerConnection(node, connection, versions);
  }

  /** The highest version of the API that the controller and the specification share, or −1. */
  version(api: string): number {
    return this.#versions.get(api) ?? -1;
  }

  /** Sends a request without the fields that its version lacks. */
  async call<Name extends Api>(
    api: Name,
    body: RequestOf<Name>,
    options?: RequestOptions,
  ): Promise<ResponseOf<Name>> {
    return await this.#connection.call(api, this.version(api), body, options);
  }

  /**
   * Sends an untyped request in the negotiated version, for invalid requests and for code that is generic
   * over APIs.
   */
  async request(api: string, body: Tree, options?: RequestOptions): Promise<Tree> {
    return await this.#connection.request(api, this.version(api), body, options);
  }

  /**
   * Sends a request and reads its response after `meanwhile`, so that a simulated broker lets no time pass
   * before.
   */
  async callDuring<Name extends Api>(
    api: Name,
    body: RequestOf<Name>,
    meanwhile: () => Promise<unknown>,
  ): Promise<ResponseOf<Name>> {
    await this.#connection.send(api, this.version(api), body as Tree);
    await meanwhile();
    const reply = await this.#connection.receive(60_000);
    if (reply.kind !== 'answer') return unexpected('no-answer', `${api} got no response: ${reply.kind}`);
    return reply.body as ResponseOf<Name>;
  }

  async close(): Promise<void> {
    await this.#connection.close();
  }
}

/**
 * Finds the active controller. It prefers DescribeQuorum, because in KRaft mode Metadata names any broker.
 */
export async function controllerOf(client: Client): Promise<number> {
  const quorum = client.versions('DescribeQuorum') && (await client.call('DescribeQuorum', 0, ofMetadataLog));
  const partition = quorum?.topics[0]?.partitions[0];
  if (partition?.errorCode === NONE) return partition.leaderId;
  return (await client.call('Metadata', client.version('Metadata', 12), { topics: [] })).controllerId ?? -1;
}

/** An id that no node has. The leader treats a Fetch with it as that of an observer. */
export const observerId = 99;

/** A Fetch of the metadata log by a node; `partition` and `request` replace fields. */
export function metadataFetch(
  replicaId: number,
  partition: Draft<FetchRequest.FetchPartition>,
  request: RequestOf<'Fetch'> & { readonly topicId?: string },
): RequestOf<'Fetch'> {
  const { topicId = metadataTopicId, ...changed } = request;
  const own = {
    partition: 0,
    currentLeaderEpoch: 0,
    fetchOffset: 0n,
    lastFetchedEpoch: 0,
    logStartOffset: -1n,
    partitionMaxBytes: 0,
  };
  return {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 1_048_576,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topicId, partitions: [{ ...own, ...partition }] }],
    forgottenTopicsData: [],
    rackId: '',
    replicaState: { replicaId, replicaEpoch: -1n },
    ...changed,
  };
}

/** The quorum as its leader describes it. */
export interface Quorum {
  readonly leader: number;
  readonly epoch: number;
  readonly highWatermark: bigint;
  /** The log end offset of each voter, −1 if the leader does not know it. */
  readonly voters: ReadonlyMap<number, bigint>;
}

/** What DescribeQuorum answers about the metadata log: an error code, or the quorum. */
export async function describeQuorum(controller: ControllerConnection): Promise<number | Quorum> {
  const answer = await controller.call('DescribeQuorum', ofMetadataLog);
  const partition = answer.topics[0]?.partitions[0];
  if (answer.errorCode !== NONE) return answer.errorCode;
  if (partition === undefined) return unexpected('no-answer', 'the DescribeQuorum response has no partition');
  if (partition.errorCode !== NONE) return partition.errorCode;
  return {
    leader: partition.leaderId,
    epoch: partition.leaderEpoch,
    highWatermark: partition.highWatermark,
    voters: new Map(partition.currentVoters.map((row) => [row.replicaId, row.logEndOffset])),
  };
}

/** The quorum, if one of these controllers leads it and has committed a record of its epoch. */
async function ledQuorum(
  context: Pick<Surroundings, 'client'>,
  controllers: readonly number[],
): Promise<Quorum | undefined> {
  for (const node of controllers) {
    const controller = await ControllerConnection.open(context, node);
    const quorum = await describeQuorum(controller);
    await controller.close();
    if (typeof quorum !== 'number' && quorum.highWatermark >= 0n) return quorum;
  }
  return undefined;
}

/**
 * Waits until one of these controllers leads the quorum, and returns the quorum; `undefined` if none ever
 * does.
 */
export const quorumLedByOneOf = async (
  context: Pick<Surroundings, 'client'>,
  controllers: readonly number[],
): Promise<Quorum | undefined> =>
  await context.client.eventually(
    async () => await ledQuorum(context, controllers),
    (quorum) => quorum !== undefined,
  );

/**
 * Waits until one of these controllers, by default any, leads the quorum. A timeout ends the case as
 * `awaited` says.
 */
export async function untilQuorumLeader(
  context: Surroundings,
  among = context.cluster.controllers,
  awaited = preparation('a leader of the quorum'),
): Promise<Quorum> {
  if (among.length === 0) return context.untestable('no node of the cluster is only a controller');
  return await context.client.waitFor(awaited, async () => await ledQuorum(context, among));
}
