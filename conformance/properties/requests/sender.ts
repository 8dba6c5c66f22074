/**
 * Sends one generated request to the broker that serves it, and learns the ids in its response.
 *
 * A request without a response has an `Outcome` that says why. Only a broker that has ended throws.
 */
import { CONCURRENT_TRANSACTIONS } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client, Reply } from '../../driver/client/client.ts';
import { asList, destinationOf, hasError } from '../../driver/client/destinations.ts';
import { startingCoordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { Tree } from '../../wire/tree.ts';
import { KnownIds } from './known-ids.ts';
import type { Context } from './references.ts';
import { type Resolved, resolve } from './resolve.ts';
import type { RequestStep } from './templates.ts';

/** Two subjects get the same requests if they have the same terms. */
export interface Terms {
  /** The beginning of all names. */
  readonly prefix: string;
  readonly replicas: number;
  /** Partitions may have different leaders, so that a request to a leader names only one. */
  readonly isCluster: boolean;
}

/** `declined`: the account, or ktck on this cluster, may not do that. */
type Outcome = Tree | 'declined' | 'a closed connection' | 'no response' | 'an unreadable response';

export interface Exchange extends Resolved {
  readonly outcome: Outcome;
}

const busyErrors: ReadonlySet<unknown> = new Set([...startingCoordinatorErrors, CONCURRENT_TRANSACTIONS]);
/**
 * The APIs that are repeated while the subject is busy. That is harmless, and the client of a case does not
 * always do it.
 */
const repeatedApis = /^(FindCoordinator|InitProducerId|Add.*ToTxn|EndTxn)$/;
const partitionLists = /^(topics|topicData|markers|dirs|partitions|partitionData|partitionIndexes)$/;
/** Timestamps of records lie so far back that they cannot be taken for a time of the broker. */
export const recordAgeMs = 1_800_000;

export class Sender implements Context {
  readonly client: Client;
  readonly known: KnownIds;
  readonly firstBroker: number;
  readonly replicas: number;
  readonly baseTimeMs: number;
  /** The request that was sent last. */
  last: Resolved | undefined;
  /** The client for delegation tokens, which need a login. */
  loggedIn: Client | undefined;
  readonly #isCluster: boolean;

  constructor(client: Client, firstBroker: number, terms: Terms, nowMs: number) {
    this.client = client;
    this.known = new KnownIds(terms.prefix);
    this.firstBroker = firstBroker;
    this.replicas = terms.replicas;
    this.baseTimeMs = Math.floor(nowMs) - recordAgeMs;
    this.#isCluster = terms.isCluster;
  }

  /**
   * Converts a step into a request in the nearest version that the subject has; `undefined` if it lacks the
   * API.
   */
  resolve(step: RequestStep): Resolved | undefined {
    const range = this.client.versions(step.do);
    if (!range) return undefined;
    const resolved = resolve(step, Math.max(range.min, Math.min(range.max, step.version ?? range.max)), this);
    return { ...resolved, body: this.#repeatable(resolved) };
  }

  /**
   * Sends a step, again while the subject is busy, and learns from the response. Returns `undefined` if the
   * subject lacks the API.
   */
  async send(step: RequestStep): Promise<Exchange | undefined> {
    const request = this.resolve(step);
    if (!request) return undefined;
    const { api, body } = request;
    this.last = request;
    const isFinal = (outcome: Outcome): boolean => !repeatedApis.test(api) || !hasError(outcome, busyErrors);
    const outcome = await this.client.within(
      thresholds.metadataMs,
      async () => await this.#outcomeOf(request),
      isFinal,
      { intervalMs: 20 },
    );
    if (typeof outcome !== 'string') this.known.learn(api, body, outcome);
    else if (outcome !== 'declined') await this.client.expectAlive();
    return { ...request, outcome };
  }

  /** Sends a step, and returns the response, which is empty if there is none. */
  async ask(step: RequestStep): Promise<Tree> {
    const outcome = (await this.send(step))?.outcome;
    return typeof outcome === 'object' ? outcome : {};
  }

  /**
   * Leaves out the parts whose response depends on the placement of partitions or on
   * `auto.create.topics.enable`.
   */
  #repeatable({ api, version, body }: Resolved): Tree {
    if (api === 'Metadata' && version < 4 && body.topics !== null) {
      const exist = asList(body.topics).every(({ name }) => this.known.leaders.has(this.known.nameOf(name)));
      return exist ? body : { topics: version === 0 ? [] : null };
    }
    if (!this.#isCluster) return body;
    if (api === 'DescribeLogDirs') return firstPartitionOf({ topics: body.topics ?? [] });
    if (api === 'AlterReplicaLogDirs')
      return { dirs: asList(body.dirs).filter(({ path }) => path !== this.known.logDir) };
    if (destinationOf(api, body).kind !== 'leader') return body;
    return { ...firstPartitionOf(body), ...('sessionId' in body && { sessionId: 0, sessionEpoch: -1 }) };
  }

  /** Sends a request, and returns its response or a text that says why there is none. */
  async #outcomeOf(request: Resolved): Promise<Outcome> {
    try {
      const reply = await this.#replyTo(request);
      if (reply.kind === 'answer') return reply.body;
      return reply.kind === 'closed' ? 'a closed connection' : 'no response';
    } catch (error) {
      if (error instanceof CaseEnded && error.ending.kind === 'untestable') return 'declined';
      if (error instanceof CaseEnded && error.ending.kind === 'unexpected') return 'an unreadable response';
      throw error;
    }
  }

  /** Sends a request on the connection that its API needs. */
  async #replyTo({ api, version, body }: Resolved): Promise<Reply> {
    if (this.loggedIn && api.endsWith('DelegationToken'))
      return await this.loggedIn.tryRequest(api, version, body);
    if (!/^Sasl|^ApiVersions$|^DescribeLogDirs$/.test(api))
      return await this.client.tryRequest(api, version, body);
    // These change the state of their connection, or are about the broker that gets them.
    const [{ topic, partitions } = {}] = asList(body.topics);
    const leader = this.#isCluster
      ? this.known.leaders.get(this.known.nameOf(topic))?.get(asList(partitions)[0])
      : undefined;
    const connection = await this.client.connect(leader ?? this.firstBroker);
    return await connection.tryRequest(api, version, body).finally(async () => await connection.close());
  }
}

/** Reduces each list of partitions in an entry to its first one. */
function firstPartitionOf(entry: Tree): Tree {
  if (typeof entry !== 'object') return entry;
  return Object.fromEntries(
    Object.entries(entry).map(([key, value]) => [
      key,
      partitionLists.test(key) ? asList(value).slice(0, 1).map(firstPartitionOf) : value,
    ]),
  );
}
