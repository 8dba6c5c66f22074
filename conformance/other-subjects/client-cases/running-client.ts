/**
 * The client library under test, as a case sees it. Operations go to its adapter, and its events are
 * collected while the case waits for a condition.
 *
 * Units   real milliseconds.
 * Errors  `AdapterError` for a broken adapter; `unsupported` ends the case as inapplicable.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { CaseEnded, type Ending } from '../../driver/endings.ts';
import { requireForm } from '../../driver/library/check-answer.ts';
import { AdapterEnded, AdapterError } from '../../driver/library/subject.ts';
import { Permits } from '../../driver/permits.ts';
import {
  type AdapterProcess,
  type ClientArgs,
  type ClientEvent,
  type ClientOperation,
  type ClientSubject,
  clientOperations,
} from '../../driver/subject/client-adapter.ts';
import { batchesIn, textOf } from './proxy/answers.ts';
import type { BrokerProxy } from './proxy/proxy.ts';
import type { Exchange } from './proxy/proxy-connection.ts';

/**
 * Returns the pause after this many polls. Asking for events costs CPU time on both sides, so a long wait
 * asks less often.
 */
const pauseMsAfter = (looks: number): number => (looks < 10 ? 50 : 200);
/**
 * A client that has not done what is awaited after this time has stalled. The longest pause of a tested
 * library is 10 s.
 */
const patienceMs = 20_000;
/**
 * After an error, which already decides a MUST, or after very many equal requests of a consumer, the client
 * gets this long.
 */
const shortPatienceMs = 6_000;
/** A wait ends after this time, however much of it the runner has taken itself. */
const longestWaitMs = 3 * patienceMs;
const manyEqualRequests = 200;
/** No case has a hundredth of this many records. */
const mostEvents = 100_000;

type Named<Name> = ClientEvent & { readonly event: Name };
type Answer =
  { ok: object } | { error: { message: string } } | { unsupported: { feature: string; reason: string } };

/** Where a violation has happened. */
export interface Focus {
  readonly client: RunningClient;
  /** The deciding request is the last. */
  readonly exchanges: readonly Exchange[];
  readonly partition?: number | undefined;
  /** When the application got the wrong result; by default the time of the deciding request. */
  readonly atMs?: number;
}

export class RunningClient {
  readonly events: ClientEvent[] = [];
  /** When each event was collected. */
  readonly seenMs: number[] = [];
  /** What the application has done. */
  readonly calls: { readonly operation: ClientOperation; readonly args: object; readonly atMs: number }[] =
    [];
  /** The requests at which its failed checks have happened, as far as they are known. */
  readonly foci: { readonly requirement: string; readonly consequence: string; readonly focus: Focus }[] = [];
  readonly process: AdapterProcess;
  readonly features: ReadonlySet<string>;
  /**
   * Set once a wait has ended by its deadline, or was cut short because the runner took most of the time
   * itself.
   */
  deadline: 'passed' | 'cut short' | undefined;
  adapterFailure: 'silent' | 'crashed' | undefined;
  /** Its process has ended without being killed. */
  hasEnded = false;
  /** The timeline in a report begins at this time. */
  shownFromMs = 0;
  /** A wait does not end sooner after an error, because the client may need several timeouts to recover. */
  getsFullTime = false;
  readonly #errors: { readonly event: string; readonly message: string; readonly seenMs: number }[] = [];
  readonly #turns = new Permits(1);
  readonly #source: string;
  readonly proxy: BrokerProxy;
  readonly #timeoutScale: number;
  /** A producer may repeat its requests as often as it likes until the delivery timeout. */
  #isProducer = false;
  #hasStarted = false;
  #isKilled = false;

  constructor(subject: ClientSubject, proxy: BrokerProxy, timeoutScale: number) {
    this.process = subject.newProcess();
    this.features = subject.features;
    this.#source = subject.source;
    this.proxy = proxy;
    this.#timeoutScale = timeoutScale;
  }

  /** Performs an operation on the client. If the library does not support it, the case does not apply. */
  async call<Name extends ClientOperation>(operation: Name, args: ClientArgs<Name>): Promise<object> {
    if (this.#isKilled) throw new Error(`${operation} would start a killed client again`);
    this.#hasStarted = true;
    this.#isProducer ||= operation === 'producer.open';
    if (operation !== 'events') this.calls.push({ operation, args, atMs: performance.now() });
    const answer = await this.#turns.use(() => this.#ask(operation, args));
    requireForm(operation, clientOperations[operation].ok, answer, this.#source);
    if ('ok' in answer) return answer.ok;
    if ('error' in answer)
      throw new AdapterError(`${this.#source} could not perform ${operation}: ${answer.error.message}`);
    const { feature, reason } = answer.unsupported;
    throw new CaseEnded({
      kind: 'inapplicable',
      reason: `the library does not support ${feature}: ${reason}`,
    });
  }

  /**
   * Sends an operation to the adapter, and notes whether a failure was a crash or silence. An adapter that
   * fails at once has not just been slow.
   */
  async #ask(operation: string, args: object): Promise<Answer> {
    const lateMs = performance.now() + shortPatienceMs * this.#timeoutScale;
    try {
      return (await this.process.call(operation, args)) as Answer;
    } catch (error) {
      if (!this.#isKilled) this.adapterFailure = performance.now() > lateMs ? 'silent' : 'crashed';
      this.hasEnded ||= !this.#isKilled && error instanceof AdapterEnded;
      throw error;
    }
  }

  async kill(): Promise<void> {
    this.#isKilled = true;
    await this.process.kill();
  }

  /** Whether the client has started, and has neither been killed nor ended. */
  get isRunning(): boolean {
    return this.#hasStarted && !this.#isKilled && this.named('ended').length === 0;
  }

  /**
   * Whether this client may have sent the request. Several clients can share a proxy. The API or the records
   * of a request rule out most of them.
   */
  maySend(exchange: Exchange): boolean {
    if (/^(ApiVersions|Metadata|FindCoordinator)$/.test(exchange.api)) return true;
    if (exchange.api !== 'Produce') return /Producer|Txn/.test(exchange.api) === this.#isProducer;
    const value = textOf(batchesIn(exchange)[0]?.records[0]?.value ?? null);
    const sent = this.calls.flatMap(
      ({ args }) => (args as Partial<ClientArgs<'producer.send'>>).records ?? [],
    );
    return this.#isProducer && (!value || sent.some((record) => record.value === value));
  }

  /** Makes reports show only what follows, because the client has passed all that came before. */
  beginEvidence(): void {
    this.shownFromMs = performance.now();
  }

  /** The events of this kind that the client has reported. */
  named<Name extends ClientEvent['event']>(name: Name): Named<Name>[] {
    return this.events.filter((event): event is Named<Name> => event.event === name);
  }

  /** What the library has told the application, apart from the results of sends. */
  get allErrors(): string[] {
    return this.#errors.map(({ message }) => message);
  }

  /**
   * The errors that the client has reported after it received the *situations* of the case: the responses or
   * lost connections that the case is about. Only these errors can meet a requirement.
   */
  get errors(): string[] {
    const sinceMs = this.#situationMs;
    return this.#errors.filter(({ seenMs }) => seenMs >= sinceMs).map(({ message }) => message);
  }

  /**
   * Waits for a condition. Returns `undefined` when it holds, and otherwise what the client has done instead.
   * The time in which the runner has kept the client waiting does not count.
   */
  async until(isDone: () => boolean | Promise<boolean>): Promise<string | undefined> {
    const { delay, exchanges } = this.proxy;
    const before = {
      ms: performance.now(),
      delayMs: delay.totalMs,
      errors: this.#errors.length,
      requests: exchanges.length,
    };
    for (let looks = 0; ; await sleep(pauseMsAfter(++looks))) {
      await this.collect();
      if (await isDone()) return undefined;
      const [ended] = this.named('ended');
      if (ended) return `it ended with "${ended.message}"`;
      const passedMs = (performance.now() - before.ms) / this.#timeoutScale;
      const waitedMs = passedMs - (delay.totalMs - before.delayMs) / this.#timeoutScale;
      const instead = passedMs > longestWaitMs ? 'the runner was too slow' : this.#stalled(waitedMs, before);
      if (instead === undefined) continue;
      this.deadline = passedMs > longestWaitMs ? 'cut short' : (this.deadline ?? 'passed');
      return instead;
    }
  }

  /** Waits for something that need not happen. */
  async within(ms: number, isDone: () => boolean): Promise<void> {
    const nowMs = (): number => performance.now() - this.proxy.delay.totalMs;
    const endMs = nowMs() + ms;
    await this.until(() => isDone() || nowMs() > endMs);
  }

  /** The first call to an open consumer that has no result yet. */
  get openCall(): ClientOperation | undefined {
    const results = this.named('done').length + this.named('refused').length;
    return this.calls.filter(({ operation }) => operation !== 'consumer.open')[results]?.operation;
  }

  /**
   * Says why a wait should end: the client has reported an error, repeats a request, or has used up its time.
   */
  #stalled(
    waitedMs: number,
    before: { readonly errors: number; readonly requests: number },
  ): string | undefined {
    if (waitedMs < shortPatienceMs) return undefined;
    if (this.#errors.length > before.errors && !this.getsFullTime)
      return `it reported "${this.allErrors.at(-1)}"`;
    const repeated = this.#isProducer ? undefined : this.#repeatedSince(before.requests);
    if (repeated !== undefined) return `it sent the same ${repeated} ${manyEqualRequests} times or more`;
    return waitedMs > patienceMs
      ? `it did not within ${(patienceMs * this.#timeoutScale) / 1_000} s`
      : undefined;
  }

  /** Whether it has reported any error, also as the result of a send. */
  get hasComplained(): boolean {
    return this.#errors.length > 0 || this.named('failed').length > 0;
  }

  /** Waits for something that the case needs before it can test its requirement. */
  async prepares(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const instead = await this.until(isDone);
    if (instead !== undefined)
      throw new CaseEnded({
        kind: 'inconclusive',
        cause: 'not-reached',
        reason: `the client had to ${what} first, but ${instead}`,
      });
  }

  /**
   * Why the case has no verdict, if the client has not received all its situations, or had given up before.
   */
  get unreached(): Ending | undefined {
    const { exchanges, situations } = this.proxy;
    const missed = situations.find(({ isReceived }) => !isReceived)?.facts;
    const instead = this.allErrors.length > 0 ? `; it reported "${this.allErrors[0]}"` : '';
    if (missed !== undefined && this.#hasStarted && exchanges.length === 0)
      return { kind: 'inconclusive', cause: 'not-reached', reason: `the client sent no request${instead}` };
    if (missed?.unless !== undefined) return { kind: 'inapplicable', reason: missed.unless };
    if (missed !== undefined)
      return {
        kind: 'inconclusive',
        cause: 'not-reached',
        reason: `the client never got ${missed.what}${instead}`,
      };
    const ended = this.#errors.find(({ event, seenMs }) => event === 'ended' && seenMs < this.#situationMs);
    return (
      ended && {
        kind: 'inconclusive',
        cause: 'not-reached',
        reason: `the client gave up before the case began: "${ended.message}"`,
      }
    );
  }

  /** Ends the case early if it can have no verdict. The runner asks again at its end. */
  requireSituations(): void {
    const { unreached } = this;
    if (unreached !== undefined) throw new CaseEnded(unreached);
  }

  /** The time at which the client had received all situations of the case. */
  get #situationMs(): number {
    return Math.max(0, ...this.proxy.situations.map(({ receivedMs }) => receivedMs));
  }

  /** Asks the adapter for new events. Each wait does this. */
  async collect(): Promise<void> {
    const { events } = (await this.call('events', {})) as { events: readonly ClientEvent[] };
    const seenMs = performance.now();
    for (const event of events.slice(0, mostEvents - this.events.length)) {
      this.events.push(event);
      this.seenMs.push(seenMs);
      if (event.event === 'error' || event.event === 'ended') this.#errors.push({ ...event, seenMs });
    }
    if (this.proxy.sent('Produce').some(({ request }) => request.acks !== -1))
      throw new AdapterError(`${this.#source} must produce with acks=all`);
    if (this.proxy.failure !== undefined) throw this.proxy.failure;
  }

  /** The API of a request that was sent very often with the same body. */
  #repeatedSince(position: number): string | undefined {
    const counts = new Map<string, number>();
    for (const { api, requestBytes, bodyStart } of this.proxy.exchanges
      .slice(position)
      .slice(-4 * manyEqualRequests)) {
      const key = `${api} ${requestBytes.subarray(bodyStart).toBase64()}`;
      counts.set(key, (counts.get(key) ?? 0) + 1);
      if (counts.get(key) === manyEqualRequests) return api;
    }
    return undefined;
  }
}
