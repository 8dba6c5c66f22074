/**
 * Sends the requests of many concurrent tasks as client libraries do: to the broker that serves them, and
 * again after a retriable error or without a response.
 *
 * Errors  a request that does not succeed throws `CaseEnded` with the ending `unexpected`.
 */
import { errorText } from '../../../../spec/protocol/errors.ts';
import {
  CONCURRENT_TRANSACTIONS,
  INVALID_REPLICATION_FACTOR,
  NONE,
} from '../../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../../case.ts';
import { asList, destinationOf, hasError, keyOf } from '../../../driver/client/destinations.ts';
import { protocolRetriableErrors } from '../../../driver/client/retriable-errors.ts';
import type { RecentExchanges } from '../../../driver/client/transcript.ts';
import { CaseEnded, type Unexpected } from '../../../driver/endings.ts';
import { firstErrorOf } from '../../../driver/responses/wrong-response.ts';
import { thresholds } from '../../../driver/thresholds.ts';
import { ConcurrentClient } from '../../../testkit/cluster/concurrent-client.ts';
import { metadataRequest } from '../../../testkit/cluster/metadata.ts';
import type { Api, Request, RequestOf, ResponseOf } from '../../../wire/messages.ts';
import { decodeResponse } from '../../../wire/request.ts';
import type { Tree } from '../../../wire/tree.ts';

interface SendOptions {
  /** The broker that gets the request, in place of the one that serves it. */
  readonly node?: number | undefined;
  /** The errors that the caller handles. */
  readonly handled?: Pick<ReadonlySet<unknown>, 'has'>;
  /** The error which says that an earlier attempt has carried out the request. */
  readonly alreadyDone?: number;
}

const longestBackoffMs = 2_000;

/**
 * A controller returns INVALID_REPLICATION_FACTOR while the broker that a new topic needs stops or starts.
 */
const isRetriable = (errorCode: unknown): boolean =>
  errorCode === CONCURRENT_TRANSACTIONS ||
  errorCode === INVALID_REPLICATION_FACTOR ||
  protocolRetriableErrors.has(errorCode);

export class Sender {
  readonly context: CaseContext;
  readonly tasks: ConcurrentClient;
  /** How long a request is repeated while all nodes run. */
  patienceMs: number = thresholds.recoveryMs;
  /** The broker that has acknowledged the last Produce. */
  lastLeader: number;
  /** The brokers that serve partitions, groups and transactional ids, as far as they are known. */
  readonly #routes = new Map<string, number>();
  #isNodeAway = false;
  #returnedAtMs = 0;
  #turns = 0;

  constructor(context: CaseContext) {
    this.context = context;
    this.tasks = new ConcurrentClient(context.client);
    this.lastLeader = context.cluster.nodes[0]!;
  }

  /** Returns a function that says whether some of this time is left. In a simulation that is always so. */
  async timeLimit(ms: number): Promise<() => Promise<boolean>> {
    const { client, cluster } = this.context;
    const endMs = (await this.#nowMs()) + cluster.scaled(ms);
    return async () => client.clock === 'virtual' || (await this.#nowMs()) < endMs;
  }

  /** Like `send`, in the highest common version up to `atMost`. */
  async call<Name extends Api>(
    api: Name,
    atMost: number,
    body: RequestOf<Name>,
    options?: SendOptions,
  ): Promise<ResponseOf<Name>> {
    return await this.send([api, this.context.client.version(api, atMost), body], options);
  }

  /** Repeats the request until it succeeds, and returns that response. */
  async send<Name extends Api>(request: Request<Name>, options: SendOptions = {}): Promise<ResponseOf<Name>> {
    const [api, version, body] = request;
    let failure: Unexpected | undefined;
    let mayBeDone = false;

    const succeeded = await this.repeat(async () => {
      const node = options.node ?? (await this.#nodeFor(api, body as Tree, failure !== undefined));
      const response = await this.#ask(node, request);
      const errorCode = response && Number(firstErrorOf(response) ?? NONE);
      if (errorCode === NONE && api === 'Produce') this.lastLeader = node;

      const isDone = errorCode === NONE || (mayBeDone && errorCode === options.alreadyDone);
      if (response && (isDone || options.handled?.has(errorCode))) return response;

      mayBeDone ||= !response || errorCode !== options.alreadyDone;
      failure = this.#failureOf(api, version, errorCode);
      if (response && !isRetriable(errorCode)) throw new CaseEnded(failure);
      return undefined;
    });

    if (succeeded) return succeeded;
    const message = `${failure!.message}, although it was repeated for ${this.patienceMs / 1000} s`;
    throw new CaseEnded({ ...failure!, message, diagnosis: 'timed-out' });
  }

  /** Repeats the attempt with growing pauses until it returns a value, or until `patienceMs` is over. */
  async repeat<Value>(attempt: () => Promise<Value | undefined>): Promise<Value | undefined> {
    const limitMs = Math.max(this.patienceMs, this.context.cluster.scaled(this.patienceMs));
    const beganMs = await this.#nowMs();

    for (;;) {
      const value = await attempt();
      if (value !== undefined) return value;

      const waitedMs = this.#isNodeAway ? 0 : (await this.#nowMs()) - Math.max(beganMs, this.#returnedAtMs);
      if (waitedMs >= limitMs) return undefined;
      const backoffMs = this.#isNodeAway ? 200 : this.tasks.intervalMs + Math.round(waitedMs / 4);
      await this.tasks.sleep(Math.min(backoffMs, longestBackoffMs));
    }
  }

  /** Runs work that stops and starts the node. Its time does not count for the open requests. */
  async whileAway(node: number, work: () => Promise<void>): Promise<void> {
    this.#isNodeAway = true;
    // A proxy without its broker may refuse the first request of a connection, so that is ApiVersions.
    this.tasks.asksForVersions = true;
    await work();
    this.tasks.asksForVersions = false;
    await this.tasks.disconnect(node);
    this.#returnedAtMs = await this.#nowMs();
    this.#isNodeAway = false;
  }

  /** The leader of the partition, or any broker if Metadata names none. `isStale` forces a new lookup. */
  async leaderOf(topic: string, partition: number, isStale: boolean): Promise<number> {
    return await this.#route(`partition ${topic} ${partition}`, isStale, async (node) => {
      const version = this.context.client.version('Metadata', 9);
      const response = await this.#ask(node, ['Metadata', version, metadataRequest(version, [topic])]);
      return response?.topics[0]?.partitions.find((row) => row.partitionIndex === partition)?.leaderId;
    });
  }

  async #nodeFor(api: Api, body: Tree, isStale: boolean): Promise<number> {
    const { client } = this.context;
    const destination = destinationOf(api, body);

    if (destination.kind === 'leader') {
      const { topic, partition } = destination.partitions[0]!;
      return await this.leaderOf(topic, partition, isStale);
    }
    if (destination.kind === 'controller')
      return await this.#route('controller', isStale, async (node) => {
        const response = await this.#ask(node, ['Metadata', client.version('Metadata', 9), { topics: [] }]);
        return response?.controllerId;
      });
    if (!('keyType' in destination)) return this.#nextNode();

    const key = 'key' in destination ? destination.key : String(keyOf(asList(body[destination.asked])[0]!));
    const keyType = destination.keyType === 'group' ? 0 : 1;
    return await this.#route(`${destination.keyType} ${key}`, isStale, async (node) => {
      const version = client.version('FindCoordinator', 3);
      return (await this.#ask(node, ['FindCoordinator', version, { key, keyType }]))?.nodeId;
    });
  }

  /** Returns the broker that is known under this key, or else asks the next broker for it. */
  async #route(
    key: string,
    isStale: boolean,
    lookUp: (node: number) => Promise<number | undefined>,
  ): Promise<number> {
    const { nodes } = this.context.cluster;
    const known = nodes.length === 1 ? nodes[0] : this.#routes.get(key);
    if (known !== undefined && !isStale) return known;

    const asked = this.#nextNode();
    const named = await lookUp(asked);
    const node = nodes.find((each) => each === named) ?? asked;
    this.#routes.set(key, node);
    return node;
  }

  async #nowMs(): Promise<number> {
    return (await this.context.client.now()).monotonicMs;
  }

  #nextNode(): number {
    const { nodes } = this.context.cluster;
    return nodes[this.#turns++ % nodes.length]!;
  }

  async #ask<Name extends Api>(node: number, request: Request<Name>): Promise<ResponseOf<Name> | undefined> {
    return await this.tasks.ask(node, request, this.patienceMs / 2);
  }

  /** Describes an attempt that got this error, or no response. */
  #failureOf(api: Api, version: number, errorCode: number | undefined): Unexpected {
    const outcome = errorCode === undefined ? 'got no response' : `returned ${errorText(errorCode)}`;
    return {
      kind: 'unexpected',
      diagnosis: 'error-answer',
      message: `${api} v${version} ${outcome}`,
      consequence: errorCode === undefined || isRetriable(errorCode) ? 'stall' : 'error',
      after: this.#exchangeWith(api, errorCode),
    };
  }

  /** Finds the exchange of a failed attempt, after which other tasks may have got their responses. */
  #exchangeWith(api: Api, errorCode: number | undefined): RecentExchanges {
    const found = this.context.recentExchanges().find((frames) => {
      const last = frames.at(-1);
      if (last?.api !== api || last.direction !== 'received') return false;
      if (errorCode === undefined || last.what !== 'frame')
        return errorCode === undefined && last.what !== 'frame';
      return hasError(decodeResponse(api, last.version!, last.bytes).body, new Set([errorCode]));
    });
    return found ? [found] : [];
  }
}
