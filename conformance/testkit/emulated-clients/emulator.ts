/**
 * Sends requests as one client would: in the version that it negotiates, and again after the errors that it
 * retries.
 *
 * Shape   a body has the fields of all versions; those that the negotiated version lacks are left out.
 * Errors  `Broken` where the client would fail or wait for ever.
 */

import { errorName, errorRow } from '../../../spec/protocol/errors.ts';
import type { WithClause } from '../../../spec/requirements/clauses.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Meaning } from '../../driver/checks/meaning.ts';
import type { Client, Connection, Reply } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Cause } from '../../driver/endings.ts';
import type { VersionRange } from '../../driver/subject/ranges.ts';
import { misplacedTags } from '../../wire/misplaced-tags.ts';
import { type Field, messageOf, versionsOf } from '../../wire/schema.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { type ClientApi, highestCommon, type KnownClient, negotiated, versionsOfClient } from './clients.ts';
import { type SentValues, sentValues } from './sent-values.ts';
import { type Flaw, failsOn } from './strictness.ts';

/** The details of a client's failure, besides the requirement that it violates. */
interface Facts extends Pick<Meaning, 'consequence' | 'field' | 'api'> {
  readonly diagnosis?: Cause<'unexpected'>;
  /** The error with which a valid request was refused. */
  readonly errorCode?: number;
  /** APIs or versions that the broker would have to advertise. */
  readonly lacks?: readonly string[];
}

/** The client cannot go on. */
export class Broken extends Error {
  override readonly name = 'Broken';
  /** The rule that the answer violates, where the step knows it. */
  readonly requirement: WithClause<RequirementId> | undefined;
  readonly facts: Facts;

  constructor(cause: string, requirement?: WithClause<RequirementId>, facts: Facts = {}) {
    super(cause);
    this.requirement = requirement;
    this.facts = facts;
  }
}

/** The client gets no response that it can use. */
export const unservedError = (diagnosis: Cause<'unexpected'>, cause: string): Broken =>
  new Broken(cause, undefined, { diagnosis });

const longestRetryMs = 500;
/**
 * The time limit for one step with its repetitions, on the subject's clock. A broker may be starting, or a
 * coordinator waiting for members.
 */
export const patienceMs = 20_000;

export const refusedError = (request: string, errorCode: number): Broken =>
  new Broken(`${request} is answered with ${errorName(errorCode) ?? `error ${errorCode}`}`, undefined, {
    errorCode,
  });

export const isRefusedError = (error: unknown): error is Broken =>
  error instanceof Broken && error.facts.errorCode !== undefined;

/** Lists the error codes at any depth of a response. */
export const errorsIn = (row: Tree): number[] =>
  Object.entries(row).flatMap(([key, value]) =>
    /^(e|partitionE)rrorCode$/.test(key) && value !== 0
      ? Number(value)
      : asList(value).flatMap((each) => errorsIn(each ?? {})),
  );

export interface Asking {
  /** The client sends no newer version in this situation. */
  readonly atMost?: number;
  /** Errors that the caller handles. */
  readonly handles?: readonly string[];
  /** The part of the response that the client uses; by default all. */
  readonly reads?: (response: Tree) => Tree;
}

/** Emulates one known client, such as librdkafka, with the connections of a case. */
export class Emulator {
  readonly facts: KnownClient;
  readonly client: Client;
  /** The simplest use of the feature has worked, and the application goes on to further ones. */
  hasPassedBasicUse = false;
  #lastSent: string | undefined;

  constructor(facts: KnownClient, client: Client) {
    this.facts = facts;
    this.client = client;
  }

  advertised(api: string): VersionRange | undefined {
    return this.client.advertised(api);
  }

  get sends(): SentValues {
    return sentValues[this.facts.key];
  }

  failsOn(flaw: Flaw): boolean {
    return failsOn(this.facts, flaw);
  }

  version(api: ClientApi, atMost = Number.POSITIVE_INFINITY): number | undefined {
    const offered = this.advertised(api);
    const max = offered && Math.max(offered.min, Math.min(offered.max, atMost));
    return negotiated(this.facts, api, offered && { ...offered, max: max! });
  }

  /** Throws `Broken` unless the client has a version for each of these APIs. */
  require(apis: readonly ClientApi[]): void {
    const missing = apis.filter((api) => this.version(api) === undefined);
    if (missing.length > 0)
      throw this.#lacking(missing.map((api) => [api, versionsOfClient(this.facts, api)]));
  }

  requireVersion(api: ClientApi, least: number): void {
    if (this.version(api)! < least) throw this.#lacking([[api, String(least)]]);
  }

  /**
   * Adds to a failure the further versions that the application needs and the broker lacks, so that one
   * report names them all.
   */
  alsoLacking(broken: Broken, lowest: Readonly<Partial<Record<ClientApi, number>>>): Broken {
    const { lacks = [] } = broken.facts;
    const further = (Object.entries(lowest) as [ClientApi, number][])
      .filter(([api, least]) => (this.version(api) ?? -1) < least)
      .flatMap(
        ([api, least]) =>
          this.#lacking([[api, least > 0 ? String(least) : versionsOfClient(this.facts, api)]]).facts.lacks!,
      )
      .filter((each) => !lacks.includes(each));
    if (further.length === 0) return broken;
    const message = `${broken.message}; the application also needs ${further.join(', ')}`;
    return new Broken(message, broken.requirement, { ...broken.facts, lacks: [...lacks, ...further] });
  }

  /**
   * Some clients send a version below the advertised range. If the last request was such a one, this returns
   * that as the failure.
   */
  unadvertised(apis: readonly ClientApi[]): Broken | undefined {
    const missing = apis.filter((api) => this.version(api)! < this.advertised(api)!.min);
    if (!missing.some((api) => api === this.#lastSent)) return undefined;
    return this.#lacking(missing.map((api) => [api, versionsOfClient(this.facts, api)]));
  }

  /** Says why the client turns the feature off, if it does. */
  whyTurnedOff(feature: keyof NonNullable<KnownClient['detects']>): Broken | undefined {
    const missing = Object.entries(this.facts.detects?.[feature] ?? {}).filter(
      ([api, versions]) => highestCommon(versions, this.advertised(api)) === undefined,
    );
    return missing.length === 0 ? undefined : this.#lacking(missing);
  }

  /** Sends a request, and returns a response that has no error but those that the caller handles. */
  async ask(api: ClientApi, body: Tree, asking: Asking = {}): Promise<Tree> {
    this.require([api]);
    return await this.askIn(api, this.version(api, asking.atMost)!, body, asking);
  }

  async askIn(
    api: string,
    version: number,
    body: Tree,
    { handles = [], reads = (all) => all }: Asking = {},
  ): Promise<Tree> {
    return await this.until(async () => {
      const response = reads(await this.send(api, version, body));
      const code = errorsIn(response).find((each) => !handles.includes(errorName(each) ?? ''));
      if (code === undefined) return response;
      const refusal = refusedError(`${api} v${version}`, code);
      if (errorRow(code)?.retriable) return refusal;
      throw refusal;
    });
  }

  /** Sends one request, and returns its response with any errors. */
  async send(api: string, version: number, body: Tree): Promise<Tree> {
    this.#lastSent = api;
    const timeoutMs = timeoutOf(body);
    const reply = await this.client.tryRequest(api, version, inRequest(api, version, body), { timeoutMs });
    return this.#responseIn(reply, api, version);
  }

  /** Sends a request without waiting. Returns the function that waits for its response. */
  async begin(
    connection: Connection,
    api: string,
    version: number,
    body: Tree,
  ): Promise<() => Promise<Tree>> {
    await connection.send(api, version, inRequest(api, version, body));
    return async () => this.#responseIn(await connection.receive(timeoutOf(body)), api, version);
  }

  #responseIn(reply: Reply, api: string, version: number): Tree {
    const name = `${api} v${version}`;
    if (reply.kind === 'timeout') throw unservedError('no-answer', `${name} is not answered`);
    if (reply.kind === 'closed')
      throw unservedError('closed', `the connection was closed instead of answering ${name}`);
    if (api === 'ApiVersions') return reply.body;
    if (reply.trailingBytes > 0 && this.failsOn('trailing bytes'))
      throw new Broken(`the response to ${name} has bytes after its last field`, 'WIRE-019.1');
    const [tag] = this.failsOn('a tag of another version') ? misplacedTags(api, version, reply.frame) : [];
    if (tag)
      throw new Broken(`the response to ${name} has the tagged field ${tag} of a later version`, 'WIRE-023');
    return reply.body;
  }

  /** Repeats the step while it returns the reason why the client would try again. */
  async until<Result>(step: () => Promise<Result>): Promise<Exclude<Result, Error>> {
    const began = await this.client.now();
    for (let retryMs = 20; ; retryMs = Math.min(2 * retryMs, longestRetryMs)) {
      const result = await step();
      if (!(result instanceof Error)) return result as Exclude<Result, Error>;
      if ((await this.client.now()).monotonicMs - began.monotonicMs >= patienceMs) throw result;
      await this.client.sleep(retryMs);
    }
  }

  #lacking(missing: readonly (readonly [api: string, versions: string])[]): Broken {
    const lacks = missing.map(([api, versions]) => describeMissingApi(api, versions, this.advertised(api)));
    const isTooNew = missing.some(
      ([api, versions]) => versionsOf(versions)[0]! < (this.advertised(api)?.min ?? 0),
    );
    const cause = `${lacks.join(', ')} ${lacks.length === 1 ? 'is' : 'are'} not advertised`;
    return new Broken(cause, isTooNew ? 'META-028' : undefined, { lacks });
  }
}

/** Names the API, and if the broker offers other versions of it, the closest of these versions. */
export function describeMissingApi(api: string, versions: string, offered: VersionRange | undefined): string {
  if (offered === undefined) return api;
  const wanted = versionsOf(versions);
  return `${api} v${wanted.findLast((version) => version < offered.min) ?? wanted[0]}`;
}

/** A broker may hold a Fetch for its wait, and a JoinGroup while it waits for further members. */
const timeoutOf = ({ maxWaitMs, sessionTimeoutMs }: Tree): number =>
  patienceMs + Number(maxWaitMs ?? sessionTimeoutMs ?? 0);

const inRequest = (api: string, version: number, body: Tree): Tree =>
  inVersion(body, messageOf(`${api}Request`).fields, version);

function inVersion(tree: Tree, fields: readonly Field[], version: number): Tree {
  const kept = fields.filter(({ key, inVersion: has }) => has(version) && key in tree);
  const inner = ({ key, fields: nested }: Field): Value =>
    nested && Array.isArray(tree[key])
      ? asList(tree[key]).map((row) => inVersion(row, nested, version))
      : tree[key]!;
  return Object.fromEntries(kept.map((field) => [field.key, inner(field)]));
}
