/**
 * A broker of a cluster in ZooKeeper mode that the case plays: it registers in ZooKeeper, and receives and answers the controller's requests.
 *
 *     const fake = await FakeZkBroker.register(context, 901);
 *     const seen = await fake.until((requests) => requests.some(({ api }) => api === 'LeaderAndIsr'));
 *
 * Shape   requests arrive only while `until` waits. They get good answers, unless `answerTo` gives others.
 * Errors  `until` returns the requests so far if the condition is never met; the case checks them.
 */
import type { CaseContext } from '../../case.ts';
import type { Listener, NodeRequest } from '../../driver/client.ts';
import { jsonOf, ZooKeeper } from '../../driver/zookeeper.ts';
import type { Tree } from '../../wire/tree.ts';

type Surroundings = Pick<CaseContext, 'client' | 'cluster'>;

/** A minute with a real clock, because a look waits for 20 ms. */
const mostLooks = 3_000;

/** Gives a request no answer. */
export const silence = Symbol('silence');
/** Closes the connection instead of answering. */
export const hangUp = Symbol('hang up');

type Answer = Tree | typeof silence | typeof hangUp;

export class FakeZkBroker {
  readonly id: number;
  readonly zookeeper: ZooKeeper;
  readonly #listener: Listener;
  /** The czxid of its znode. */
  epoch = 0n;
  /** All requests of the controller, in order. */
  readonly requests: NodeRequest[] = [];
  /** All Fetch requests of followers. */
  readonly fetches: NodeRequest[] = [];
  /** A request that has no answer yet. */
  waiting: NodeRequest | undefined;
  answerTo: (request: NodeRequest) => Answer = goodAnswer;

  private constructor(id: number, zookeeper: ZooKeeper, listener: Listener) {
    this.id = id;
    this.zookeeper = zookeeper;
    this.#listener = listener;
  }

  /** Prepares a broker that is not registered yet. */
  static async open(context: Surroundings, id: number): Promise<FakeZkBroker> {
    return new FakeZkBroker(id, await ZooKeeper.open(context), await context.client.listen());
  }

  static async register(context: Surroundings, id: number): Promise<FakeZkBroker> {
    const fake = await FakeZkBroker.open(context, id);
    await fake.register(context);
    return fake;
  }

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

  /** Receives and answers requests until those so far are as wanted, and returns them. */
  async until(isEnough: (requests: readonly NodeRequest[]) => boolean): Promise<readonly NodeRequest[]> {
    for (let looks = 0; looks < mostLooks && !isEnough(this.requests); looks++) await this.look();
    return this.requests;
  }

  /** Receives and answers what has arrived. */
  async look(): Promise<void> {
    for (const request of await this.#listener.take()) {
      if (controlApis.has(request.api)) this.requests.push(request);
      if (request.api === 'Fetch') this.fetches.push(request);
      await this.answer(request, this.answerTo(request));
    }
  }

  async answer(request: NodeRequest, answer: Answer = goodAnswer(request)): Promise<void> {
    this.waiting = answer === silence ? request : undefined;
    if (answer === hangUp) await this.#listener.hangUp(request);
    else if (answer !== silence) await this.#listener.answer(request, answer);
  }

  /** Ends its session, and so its registration. */
  async leave(): Promise<void> {
    await this.zookeeper.close();
    await this.#listener.close();
  }
}

const controlApis = new Set(['LeaderAndIsr', 'UpdateMetadata', 'StopReplica']);

/** The partitions of LeaderAndIsr, UpdateMetadata or StopReplica, each with its topic. */
export const partitionsOf = ({ body }: Pick<NodeRequest, 'body'>): readonly Tree[] =>
  ((body.topicStates ?? []) as readonly Tree[]).flatMap((topic) =>
    (topic.partitionStates as readonly Tree[]).map((partition) => ({
      ...partition,
      topic: (topic.topicName ?? '') as string,
      topicId: (topic.topicId ?? '') as string,
    })),
  );

/** The answer of a broker that does as it is told. `errorCode` is that of each partition. */
export function goodAnswer({ api, body }: Pick<NodeRequest, 'api' | 'body'>, errorCode = 0): Tree {
  const topics = (body.topicStates ?? []) as readonly Tree[];
  const partitions = (topic: Tree): readonly Tree[] => topic.partitionStates as readonly Tree[];
  const result = ({ partitionIndex }: Tree): Tree => ({ partitionIndex: partitionIndex!, errorCode });
  if (api === 'LeaderAndIsr') {
    return {
      errorCode: 0,
      topics: topics.map((topic) => ({
        topicId: topic.topicId!,
        partitionErrors: partitions(topic).map(result),
      })),
    };
  }
  if (api === 'StopReplica') {
    const errors = topics.flatMap((topic) =>
      partitions(topic).map((partition) => ({ topicName: topic.topicName!, ...result(partition) })),
    );
    return { errorCode: 0, partitionErrors: errors };
  }
  return api === 'Fetch'
    ? { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [] }
    : { errorCode: 0 };
}
