/**
 * The client of one case: operations go to its adapter, and its events are collected while the case waits.
 *
 * Units   real milliseconds.
 * Errors  `AdapterFault` for a broken adapter; `unsupported` ends the case as inapplicable.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type AdapterProcess,
  type ClientArgs,
  type ClientEvent,
  type ClientOperation,
  type ClientSubject,
  clientOperations,
} from '../driver/client-adapter.ts';
import { CaseEnded } from '../driver/endings.ts';
import { requireForm } from '../driver/library/check-answer.ts';
import { AdapterFault } from '../driver/library/subject.ts';
import type { BrokerProxy } from './proxy/proxy.ts';

const lookMs = 50;
/** A client that has not done what is awaited after this time has stalled. The longest pause of a tested library is 10 s. */
const patienceMs = 20_000;
/** After an error, which already decides a MUST, or after very many equal requests, the client gets this long. */
const shortPatienceMs = 6_000;
const manyEqualRequests = 200;
/** No case has a hundredth of this many records. */
const mostEvents = 100_000;

type Named<Name> = ClientEvent & { readonly event: Name };
type Answer =
  | { ok: object }
  | { error: { message: string } }
  | { unsupported: { feature: string; reason: string } };

export class RunningClient {
  readonly events: ClientEvent[] = [];
  readonly process: AdapterProcess;
  readonly #source: string;
  readonly #proxy: BrokerProxy;
  readonly #timeoutScale: number;

  constructor(subject: ClientSubject, proxy: BrokerProxy, timeoutScale: number) {
    this.process = subject.newProcess();
    this.#source = subject.source;
    this.#proxy = proxy;
    this.#timeoutScale = timeoutScale;
  }

  async call<Name extends ClientOperation>(operation: Name, args: ClientArgs<Name>): Promise<object> {
    const answer = (await this.process.call(operation, args)) as Answer;
    requireForm(operation, clientOperations[operation].ok, answer, this.#source);
    if ('ok' in answer) return answer.ok;
    if ('error' in answer)
      throw new AdapterFault(`${this.#source} could not perform ${operation}: ${answer.error.message}`);
    const { feature, reason } = answer.unsupported;
    throw new CaseEnded({
      kind: 'inapplicable',
      reason: `the library does not support ${feature}: ${reason}`,
    });
  }

  named<Name extends ClientEvent['event']>(name: Name): Named<Name>[] {
    return this.events.filter((event): event is Named<Name> => event.event === name);
  }

  /** What the library has told the application, apart from the results of sends. */
  get errors(): string[] {
    return this.events.flatMap((each) =>
      each.event === 'error' || each.event === 'ended' ? [each.message] : [],
    );
  }

  /** Waits for a condition. Returns `undefined` when it holds, and otherwise what the client has done instead. */
  async until(isDone: () => boolean | Promise<boolean>): Promise<string | undefined> {
    const beganMs = performance.now();
    const before = { errors: this.errors.length, requests: this.#proxy.exchanges.length };
    for (; ; await sleep(lookMs)) {
      await this.#collect();
      if (await isDone()) return undefined;
      const [ended] = this.named('ended');
      if (ended) return `it ended with "${ended.message}"`;
      const waitedMs = (performance.now() - beganMs) / this.#timeoutScale;
      if (waitedMs < shortPatienceMs) continue;
      if (this.errors.length > before.errors) return `it reported "${this.errors.at(-1)}"`;
      const repeated = this.#repeatedSince(before.requests);
      if (repeated !== undefined) return `it sent the same ${repeated} ${manyEqualRequests} times or more`;
      if (waitedMs > patienceMs) return `it did not within ${(patienceMs * this.#timeoutScale) / 1_000} s`;
    }
  }

  /** Waits for something that the case needs before it can test its requirement. */
  async prepares(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const instead = await this.until(isDone);
    if (instead !== undefined)
      throw new CaseEnded({
        kind: 'inconclusive',
        reason: `the client had to ${what} first, but ${instead}`,
      });
  }

  /** Ends the case without a verdict unless the client has met every fault. */
  requireFaults(): void {
    if (this.#proxy.exchanges.length + this.#proxy.closedAtOnce === 0) {
      const why = this.errors.length > 0 ? `; it reported "${this.errors[0]}"` : '';
      throw new CaseEnded({ kind: 'inconclusive', reason: `the client sent no request${why}` });
    }
    const missed = this.#proxy.faults.find(({ count, isOptional }) => count === 0 && !isOptional);
    if (missed === undefined) return;
    if (missed.unless !== undefined) throw new CaseEnded({ kind: 'inapplicable', reason: missed.unless });
    throw new CaseEnded({
      kind: 'inconclusive',
      reason: `the client never got the changed answer to ${missed.api}`,
    });
  }

  async #collect(): Promise<void> {
    const { events } = (await this.call('events', {})) as { events: readonly ClientEvent[] };
    for (const event of events.slice(0, mostEvents - this.events.length)) this.events.push(event);
    if (this.#proxy.sent('Produce').some(({ request }) => request.acks !== -1))
      throw new AdapterFault(`${this.#source} must produce with acks=all`);
    if (this.#proxy.failure !== undefined) throw this.#proxy.failure;
  }

  /** The API of a request that was sent very often with the same body. */
  #repeatedSince(position: number): string | undefined {
    const counts = new Map<string, number>();
    for (const { api, requestBytes, bodyStart } of this.#proxy.exchanges
      .slice(position)
      .slice(-4 * manyEqualRequests)) {
      const key = `${api} ${Buffer.from(requestBytes.subarray(bodyStart)).toString('base64')}`;
      counts.set(key, (counts.get(key) ?? 0) + 1);
      if (counts.get(key) === manyEqualRequests) return api;
    }
    return undefined;
  }
}
