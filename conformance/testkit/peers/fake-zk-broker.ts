/**
 * In ZooKeeper mode the controller sends its decisions to the brokers. To see them, a fake broker registers
 * in ZooKeeper, and receives and answers the controller's requests.
 *
 * Shape   requests arrive only while it waits or serves. They get the answers of a correct broker, unless
 *         `answerTo` gives others.
 * Errors  `waitFor` and `eventually` time out after a minute, as those of the client do.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type {
  LeaderAndIsrRequest,
  StopReplicaRequest,
  UpdateMetadataRequest,
} from '../../../spec/protocol/generated/message-types.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Listener, NodeRequest } from '../../driver/client/client.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import type { Awaited } from '../../driver/waits.ts';
import { promised } from '../../driver/waits.ts';
import type { Api } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { sortedIds } from '../cluster/replicas.ts';
import { isApi, whileServing } from './own-requests.ts';

type Surroundings = Pick<CaseContext, 'client' | 'cluster'>;

type Condition = (requests: readonly NodeRequest[]) => boolean;

/** Gives a request no answer. */
export const noAnswer = Symbol('silence');
/** Closes the connection instead of answering. */
export const closeConnection = Symbol('hang up');

type Answer = Tree | typeof noAnswer | typeof closeConnection;

/**
 * A fake broker for ZooKeeper mode. It registers in ZooKeeper, and records and answers the requests of the
 * controller and of followers while the case waits in one of its methods. The case needs `zookeeper` and
 * `listen`.
 *
 * @example
 * ```ts
 * const fake = await FakeZkBroker.register(context, 901);
 * await fake.untilReceived('LeaderAndIsr', 'MEM-008');
 * ```
 */
export class FakeZkBroker {
  readonly id: number;
  readonly zookeeper: ZooKeeper;
  readonly #client: Client;
  readonly #listener: Listener;
  /** The czxid of its znode. */
  epoch = 0n;
  /** All requests of the controller, in order. */
  readonly requests: NodeRequest[] = [];
  /** All Fetch requests of followers. */
  readonly fetches: NodeRequest[] = [];
  /** A request that has no answer yet. */
  waiting: NodeRequest | undefined;
  answerTo: (request: NodeRequest) => Answer = acceptingAnswer;

  private constructor(id: number, zookeeper: ZooKeeper, client: Client, listener: Listener) {
    this.id = id;
    this.#client = client;
    this.zookeeper = zookeeper;
    this.#listener = listener;
  }

  /** Prepares a broker that is not registered yet, by default with a listener of its own. */
  static async open(context: Surroundings, id: number, listener?: Listener): Promise<FakeZkBroker> {
    const { client } = context;
    return new FakeZkBroker(id, await ZooKeeper.open(context), client, listener ?? (await client.listen()));
  }

  /** Makes a fake broker, and registers it in ZooKeeper. */
  static async register(context: Surroundings, id: number): Promise<FakeZkBroker> {
    const fake = await FakeZkBroker.open(context, id);
    await fake.register(context);
    return fake;
  }

  /** The path of this broker's znode. */
  get path(): string {
    return `/brokers/ids/${this.id}`;
  }

  /** Creates its znode, after deleting the former one if there is one. */
  async register({ cluster }: Pick<Surroundings, 'cluster'>, registration?: Tree): Promise<void> {
    const data = JSON.stringify(registration ?? (await this.registration(cluster.nodes[0]!)));
    const before = await this.zookeeper.get(this.path);
    const create = { create: this.path, data, isEphemeral: true };
    await this.zookeeper.change(...(before ? [{ delete: this.path }, create] : [create]));
    this.epoch = (await this.zookeeper.get(this.path))!.czxid;
  }

  /** What the znode of this broker contains, with the listener names of another one. */
  async registration(model: number): Promise<Tree> {
    const { host, port } = this.#listener;
    const like = jsonOf(await this.zookeeper.get(`/brokers/ids/${model}`));
    const endpoints = (like.endpoints as readonly string[]).map((endpoint) =>
      endpoint.replace(/\/\/.*$/, `//${host}:${port}`),
    );
    return { ...like, host, port, endpoints };
  }

  /** Serves until `isDone` accepts the requests so far, and returns them for the check that follows. */
  async eventually(isDone: Condition): Promise<readonly NodeRequest[]> {
    return await this.#client.eventually(
      async () => this.requests,
      isDone,
      whileServing(async () => await this.serve()),
    );
  }

  /** Serves the controller until `isDone` holds for the requests received. */
  async waitFor(awaited: Awaited, isDone: Condition): Promise<void> {
    await this.#client.waitFor(
      awaited,
      async () => isDone(this.requests) || undefined,
      Boolean,
      whileServing(async () => await this.serve()),
    );
  }

  /** Serves the controller until a request of this API has arrived, which `promisedBy` demands. */
  async untilReceived(api: Api, promisedBy: RequirementId): Promise<void> {
    await this.waitFor(promised(promisedBy, `${api} at broker ${this.id}`), (requests) =>
      requests.some(isApi(api)),
    );
  }

  /** Serves for this time, in which a request need not come. */
  async serveFor(ms: number): Promise<void> {
    await this.#client.within(
      ms,
      async () => false,
      Boolean,
      whileServing(async () => await this.serve()),
    );
  }

  /** Receives and answers the requests that have arrived. */
  async serve(): Promise<void> {
    for (const request of await this.#listener.take()) {
      if (controlApis.has(request.api)) this.requests.push(request);
      if (request.api === 'Fetch') this.fetches.push(request);
      await this.answer(request, this.answerTo(request));
    }
  }

  /** Answers a request, leaves it waiting, or closes its connection. */
  async answer(request: NodeRequest, answer: Answer = acceptingAnswer(request)): Promise<void> {
    this.waiting = answer === noAnswer ? request : undefined;
    if (answer === closeConnection) await this.#listener.hangUp(request);
    else if (answer !== noAnswer) await this.#listener.answer(request, answer);
  }

  /** Ends its session, and so its registration. */
  async leave(): Promise<void> {
    await this.zookeeper.close();
    await this.#listener.close();
  }
}

const controlApis = new Set(['LeaderAndIsr', 'UpdateMetadata', 'StopReplica']);

/** A partition of LeaderAndIsr, UpdateMetadata or StopReplica, with its topic. */
export type ControlPartition = Partial<
  LeaderAndIsrRequest.LeaderAndIsrPartitionStateOfLeaderAndIsrTopicState &
    UpdateMetadataRequest.UpdateMetadataPartitionStateOfUpdateMetadataTopicState &
    StopReplicaRequest.StopReplicaPartitionState
> & { readonly topic: string; readonly topicId: string; readonly partitionIndex: number };

/** Lists the partitions in a request of the controller, each with its topic. */
export const requestedPartitions = ({ body }: Pick<NodeRequest, 'body'>): readonly ControlPartition[] =>
  ((body as LeaderAndIsrRequest).topicStates ?? []).flatMap(
    ({ topicName: topic, topicId = '', partitionStates }) =>
      partitionStates.map((partition) => ({ ...partition, topic, topicId })),
  );

/** The sorted indexes of the partitions of one topic in a request. */
export const requestedIndexes = (request: NodeRequest | undefined, topic: string): number[] =>
  sortedIds(
    requestedPartitions(request ?? { body: {} }).flatMap((row) =>
      row.topic === topic ? [row.partitionIndex] : [],
    ),
  );

/** The sorted ids of the live brokers in UpdateMetadata. */
export const liveBrokersOf = ({ body }: NodeRequest): number[] =>
  sortedIds((body as UpdateMetadataRequest).liveBrokers.map(({ id }) => id));

/** The answer of a broker that accepts the request. `errorCode` is that of each partition. */
export function acceptingAnswer(
  { api, body }: Pick<NodeRequest, 'api' | 'body'>,
  errorCode: number = NONE,
): Tree {
  const topics = (body as LeaderAndIsrRequest).topicStates ?? [];
  const result = ({ partitionIndex }: { readonly partitionIndex: number }): Tree => ({
    partitionIndex,
    errorCode,
  });
  if (api === 'LeaderAndIsr') {
    return {
      errorCode: NONE,
      topics: topics.map((topic) => ({
        topicId: topic.topicId!,
        partitionErrors: topic.partitionStates.map(result),
      })),
    };
  }
  if (api === 'StopReplica') {
    const errors = topics.flatMap((topic) =>
      topic.partitionStates.map((partition) => ({ topicName: topic.topicName, ...result(partition) })),
    );
    return { errorCode: NONE, partitionErrors: errors };
  }
  return api === 'Fetch'
    ? { throttleTimeMs: 0, errorCode: NONE, sessionId: 0, responses: [] }
    : { errorCode: NONE };
}
