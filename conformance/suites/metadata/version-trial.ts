/**
 * Sends one request in the advertised versions of its API, and checks that each gets a readable response,
 * with or without an error. Where other versions do better, a version also fails if it returns
 * UNSUPPORTED_VERSION or gives an entry another name.
 *
 * Shape   if the usual versions are answered at once, no other is sent. Otherwise all are sent together, each
 *         on its own connection, so that the answered ones show how slow the broker is. The next API is tried
 *         while the others are still awaited.
 * Units   milliseconds; a round lasts one second.
 */
import { UNSUPPORTED_VERSION } from '../../../spec/protocol/generated/error-codes.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import type { CaseContext } from '../../case.ts';
import type { Connection, Reply } from '../../driver/client/client.ts';
import type { RecentExchanges } from '../../driver/client/transcript.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { wrongEntries } from '../../driver/responses/entries.ts';
import { firstErrorOf } from '../../driver/responses/wrong-response.ts';
import { lowestUsedVersion, specifiedRange } from '../../driver/subject/ranges.ts';
import type { Api, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';

const [promptMs, roundMs] = [500, 1_000];
/** How many rounds to wait for a response: once another version was answered, and while none is. */
const [furtherRounds, mostRounds] = [4, 30];

export interface Trial<Name extends Api> {
  body(version: number): RequestOf<Name>;
  readonly node?: number | undefined;
  /** A version that many cases use, besides the highest. */
  readonly usual?: number;
  readonly upTo?: number | undefined;
  /**
   * The request is about something unknown or may wait for other nodes, so a failure in all versions says
   * nothing about ordinary requests.
   */
  readonly isUnusual?: boolean;
}

/** The request in one version, and what came back. */
interface Attempt {
  readonly api: Api;
  readonly version: number;
  readonly connection: Connection;
  readonly request: Tree;
  /** The reply, or a text that says why the response cannot be read. */
  reply: Reply | string;
  body?: Tree;
  flaw?: Flaw | undefined;
  after?: RecentExchanges;
}

/** Why no client can use a readable response. */
interface Flaw {
  readonly rule: 'META-002.2' | 'RSP-001';
  readonly field: string;
  readonly actual: unknown;
  readonly expected: string;
}

function flawOf(api: Api, request: Tree, response: Tree): Flaw | undefined {
  // For transactions this error can also mean that a feature is off.
  if (!request.transactionalId && firstErrorOf(response) === UNSUPPORTED_VERSION)
    return { rule: 'META-002.2', field: 'errorCode', actual: 'UNSUPPORTED_VERSION', expected: 'NONE' };
  const misnamed = wrongEntries({ api, body: request, response }).find(({ isMisnamed }) => isMisnamed);
  return misnamed && { ...misnamed, rule: 'RSP-001' };
}

const isUsable = ({ body, flaw }: Attempt): boolean => body !== undefined && flaw === undefined;

/** The attempts of one request in all versions. */
interface Pending {
  readonly api: Api;
  readonly attempts: readonly Attempt[];
  readonly isUnusual: boolean;
  rounds: number;
  lastRound: number;
}

const isOpen = ({ reply }: Attempt): boolean => typeof reply !== 'string' && reply.kind === 'timeout';

const responseIn = (attempts: readonly Attempt[]): Tree | undefined =>
  (attempts.findLast(isUsable) ?? attempts.findLast(({ body }) => body))?.body;

export class VersionTrials {
  readonly #pending = new Map<Api, Pending>();
  readonly #context: CaseContext;
  /** The versions that have failed, which are not sent again. */
  readonly #failed = new Map<Api, readonly number[]>();

  constructor(context: CaseContext) {
    this.#context = context;
  }

  /** Ends the case as inapplicable if the API is not advertised. */
  require(api: Api): void {
    if (this.#versionsOf(api).length === 0) this.#context.client.version(api);
  }

  /** Returns the response of the highest version that has one so far. `finish` waits for the others. */
  async send<Name extends Api>(api: Name, trial: Trial<Name>): Promise<ResponseOf<Name> | undefined> {
    while (this.#pending.has(api)) await this.#round();
    const versions = this.#versionsOf(api, trial.upTo).filter(
      (version) => !this.#failed.get(api)?.includes(version),
    );
    const usual = versions.filter((version) => version === trial.usual || version === versions.at(-1));
    let attempts = await this.#sendAll(api, trial, usual);
    for (const attempt of attempts) {
      await this.#receive(attempt, promptMs);
      if (!attempt.body) break;
    }
    await closeAll(attempts);
    if (attempts.every(isUsable)) this.#check(api, attempts);
    else {
      attempts = await this.#sendAll(api, trial, versions);
      const { isUnusual = false } = trial;
      this.#pending.set(api, {
        api,
        attempts,
        isUnusual,
        rounds: 0,
        lastRound: isUnusual ? furtherRounds : mostRounds,
      });
      while (this.#pending.has(api) && !attempts.some(isUsable)) await this.#round();
    }
    return responseIn(attempts) as ResponseOf<Name> | undefined;
  }

  async finish(): Promise<void> {
    while (this.#pending.size > 0) await this.#round();
  }

  #versionsOf(api: Api, upTo = Number.POSITIVE_INFINITY): number[] {
    const row = this.#context.client.advertised(api);
    const known = specifiedRange(api, newestRelease)!;
    const from = Math.max(row?.min ?? 0, known.min, lowestUsedVersion[api] ?? 0);
    const to = Math.min(row?.max ?? -1, known.max, upTo);
    return Array.from({ length: to - from + 1 }, (_, at) => from + at);
  }

  async #sendAll<Name extends Api>(
    api: Name,
    trial: Trial<Name>,
    versions: readonly number[],
  ): Promise<Attempt[]> {
    const { client, cluster } = this.#context;
    const attempts: Attempt[] = [];
    for (const version of versions) {
      const connection = await client.connect(trial.node ?? cluster.nodes[0]);
      const request = trial.body(version) as Tree;
      await connection.send(api, version, request);
      attempts.push({ api, version, connection, request, reply: { kind: 'timeout' } });
    }
    return attempts;
  }

  /** Waits one round for the outstanding responses, and checks each API that is complete or out of time. */
  async #round(): Promise<void> {
    const all = [...this.#pending.values()];
    const open = all.flatMap(({ attempts }) => attempts.filter(isOpen));
    for (const attempt of open) await this.#receive(attempt, Math.ceil(roundMs / open.length));
    for (const pending of all) {
      const { api, attempts, isUnusual } = pending;
      const round = ++pending.rounds;
      // A broker that answers late may be merely slow, so each new response extends the wait for the others.
      if (attempts.some((attempt) => attempt.body && open.includes(attempt)))
        pending.lastRound = round + Math.min(Math.max(2 * round, furtherRounds), mostRounds);
      if (round < pending.lastRound && attempts.some(isOpen)) continue;
      this.#pending.delete(api);
      await closeAll(attempts);
      if (responseIn(attempts) || !isUnusual) this.#check(api, attempts);
    }
  }

  async #receive(attempt: Attempt, timeoutMs: number): Promise<void> {
    try {
      const reply = await attempt.connection.receive(timeoutMs);
      attempt.reply = reply;
      if (reply.kind === 'answer') attempt.body = reply.body;
      attempt.flaw = attempt.body && flawOf(attempt.api, attempt.request, attempt.body);
    } catch (error) {
      if (!(error instanceof CaseEnded) || error.ending.kind !== 'unexpected') throw error;
      attempt.reply = error.message;
    }
    attempt.after = this.#context.recentExchanges().slice(0, 1);
  }

  /** Reports the versions that failed, and records them so that other cases avoid them. */
  #check(api: Api, attempts: readonly Attempt[]): void {
    const { client, expect, evidence } = this.#context;
    // Clients use the highest version, so reports show that one first.
    for (const { version, reply, after = [] } of attempts.toReversed())
      expect('META-002.2', reply, `reply to ${api} v${version}`, {
        consequence: 'stall',
        after,
        ...(typeof reply === 'string' && { key: 'undecodable' }),
      }).isAnswer();
    evidence('versions', attempts.length);
    const flawed = attempts.some(isUsable) ? attempts.filter(({ flaw }) => flaw) : [];
    for (const { version, flaw, after = [] } of flawed.toReversed()) {
      const { rule, field, actual, expected } = flaw!;
      const meaning = { consequence: 'stall', api, field, after } as const;
      expect
        .undeclared(rule, actual, `${field} in the response to ${api} v${version}`, meaning)
        .holds(() => false, expected);
    }
    const failed = attempts
      .filter((each) => !each.body || flawed.includes(each))
      .map(({ version }) => version);
    const { preconditions } = client;
    if (failed.length === 0) return;
    const all = [...(this.#failed.get(api) ?? []), ...failed].sort((one, other) => one - other);
    this.#failed.set(api, all);
    preconditions.learn({ unserved: { ...preconditions.learnt.unserved, [api]: all } });
  }
}

async function closeAll(attempts: readonly Attempt[]): Promise<void> {
  for (const { connection } of attempts) await connection.close();
}
