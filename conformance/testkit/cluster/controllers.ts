/**
 * Connections to single controllers, and the state of their quorum.
 *
 *     const leader = await activeController(context);
 *     const controller = await ControllerConnection.open(context, leader.id);
 *     const { errorCode } = await controller.request('BrokerHeartbeat', body);
 *
 * Errors  a cluster whose controllers are also brokers ends the case as untestable: clients do not reach them.
 */
import type { CaseContext } from '../../case.ts';
import type { Connection, RequestOptions } from '../../driver/client.ts';
import { unexpected } from '../../driver/endings.ts';
import { apiNameOf, commonRange, specifiedRange } from '../../driver/ranges.ts';
import type { Tree } from '../../wire/tree.ts';

type Surroundings = Pick<CaseContext, 'client' | 'cluster' | 'untestable'>;

/** The newest release of the specification; the controller's own versions limit it. */
const release = '4.3.1';
const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };

/** The topic of the metadata log. */
export const metadataTopic = '__cluster_metadata';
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

  version(api: string): number {
    return this.#versions.get(api) ?? -1;
  }

  /** Sends a request without the fields that its version lacks. */
  async request(api: string, body: Tree, options?: RequestOptions): Promise<Tree> {
    return await this.#connection.request(api, this.version(api), body, options);
  }

  /** Sends a request and reads its response after `meanwhile`, so that a simulated broker lets no time pass before. */
  async requestDuring(api: string, body: Tree, meanwhile: () => Promise<unknown>): Promise<Tree> {
    await this.#connection.send(api, this.version(api), body);
    await meanwhile();
    const reply = await this.#connection.receive(60_000);
    if (reply.kind !== 'answer') return unexpected('no-answer', `${api} got no response: ${reply.kind}`);
    return reply.body;
  }

  async close(): Promise<void> {
    await this.#connection.close();
  }
}

/** A Fetch of the metadata log by a node; `partition` and `request` replace fields. */
export function metadataFetch(replicaId: number, partition: Tree, request: Tree): Tree {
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
  const topics = [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }];
  const answer = await controller.request('DescribeQuorum', { topics });
  const [topic] = answer.topics as readonly Tree[];
  const [partition = {}] = (topic?.partitions ?? []) as readonly Tree[];
  const errorCode = Number(answer.errorCode || partition.errorCode);
  if (errorCode !== 0) return errorCode;
  const voters = partition.currentVoters as readonly Tree[];
  return {
    leader: partition.leaderId as number,
    epoch: partition.leaderEpoch as number,
    highWatermark: partition.highWatermark as bigint,
    voters: new Map(voters.map((row) => [row.replicaId as number, row.logEndOffset as bigint])),
  };
}

/** Waits until one of these controllers leads the quorum and has committed a record of its epoch; `undefined` if none ever does. */
export async function leaderAmong(
  { client }: Pick<Surroundings, 'client'>,
  controllers: readonly number[],
): Promise<Quorum | undefined> {
  const look = async (): Promise<Quorum | undefined> => {
    for (const node of controllers) {
      const controller = await ControllerConnection.open({ client }, node);
      const quorum = await describeQuorum(controller);
      await controller.close();
      if (typeof quorum !== 'number' && quorum.highWatermark >= 0n) return quorum;
    }
    return undefined;
  };
  return await client.eventually(look, (quorum) => quorum !== undefined);
}

/** The quorum when one of these controllers, by default all, leads it. */
export async function untilLed(context: Surroundings, among = context.cluster.controllers): Promise<Quorum> {
  const { untestable } = context;
  if (among.length === 0) return untestable('no node of the cluster is only a controller');
  return (await leaderAmong(context, among)) ?? untestable('no controller became the leader of the quorum');
}
