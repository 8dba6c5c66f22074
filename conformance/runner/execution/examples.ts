/**
 * A case may try several independent examples, such as one for each compression codec (`eachExample`). This
 * file runs them so that one that fails or is unsupported does not hide the others.
 *
 * Only the first example that times out waits in full. Later ones have short deadlines, and are left out if
 * they miss them. An *ending* says why an example or a case has stopped early. The case gets the worst ending
 * of its examples, but a lost broker ends it at once.
 */
import type { CaseContext, CaseFacts } from '../../case.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import type { KafkaClient } from '../../driver/client/kafka-client.ts';
import type { MissingResponses, Timeout } from '../../driver/client/missing-responses.ts';
import {
  CaseEnded,
  type Cause,
  cutShort,
  type Ending,
  endingOf,
  type Unexpected,
} from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { requirementOf } from '../../judging/diagnosis/checks.ts';
import { changesNothing } from '../../judging/diagnosis/dependence.ts';
import { exchangeOf, framesOfEnding } from '../../judging/diagnosis/exchanges.ts';

interface Surroundings extends Pick<CaseContext, 'enforces' | 'noteGap' | 'recentExchanges'> {
  readonly definition: CaseFacts;
  readonly client: KafkaClient;
  readonly missing: MissingResponses;
  readonly observations: readonly Observation[];
  /** Keeps only the first observations. */
  truncate(count: number): void;
  /** Returns the failure of the setup that has caused an ending, or else that ending. */
  withFailedSetup(ending: Ending): Ending;
}

const worstFirst: readonly Ending['kind'][] = [
  'unexpected',
  'inconclusive',
  'untestable',
  'inapplicable',
  'stopped',
];
const causesInPreparation: readonly Cause[] = ['no-topic', 'refused', 'not-reached'];

/**
 * Whether later examples can still run. They cannot if the subject is gone, or the ending is inconclusive for
 * another cause than a preparation.
 */
const endsOnlyExample = (ending: Ending): boolean =>
  ending.kind === 'inconclusive' ? causesInPreparation.includes(ending.cause) : ending.kind !== 'gone';

export class Examples {
  readonly #case: Surroundings;
  readonly #endings: Ending[] = [];
  /**
   * The unanswered requests that may still take effect, each with the numbers of checks and endings until its
   * timeout.
   */
  readonly #pending: (Timeout & { readonly checks: number; readonly endings: number })[] = [];
  #timeouts = 0;
  #seenWaits = 0;
  /** The newest ending, and the newest frame at that time. */
  #last: { readonly ending: Ending; readonly frame: unknown } | undefined;

  constructor(surroundings: Surroundings) {
    this.#case = surroundings;
  }

  /**
   * Runs `work` for each example, and goes on after one has ended early. It throws `CaseEnded` after the last
   * example if one has stopped the case or, with `areRequired`, has ended early. After too many timeouts it
   * throws without running the rest.
   */
  async run<Example>(
    examples: Iterable<Example>,
    work: (example: Example) => Promise<unknown>,
    areRequired: boolean,
  ): Promise<void> {
    const earlier = this.#endings.length;
    for (const example of examples) {
      if (this.#timeouts >= thresholds.timedOutExamples) throw new CaseEnded(cutShort);
      await this.#runOne(() => work(example));
    }
    const stopsCase = (ending: Ending): boolean =>
      areRequired || (ending.kind === 'stopped' && ending !== cutShort);
    if (this.#endings.slice(earlier).some(stopsCase)) throw new CaseEnded({ kind: 'stopped' });
  }

  /** Runs the whole case, and then throws the worst ending of its examples, if there is one. */
  async runCase(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (this.#endings.length === 0 && endingOf(error) !== cutShort) throw error;
      this.#recordEnding(error);
    }
    await this.#discardAfterLateResponse();
    const ranked = worstFirst.flatMap((kind) => this.#endings.filter((ending) => ending.kind === kind));
    const [worst] = [...this.violations, ...ranked];
    if (worst) throw new CaseEnded(worst);
  }

  /** The endings that violate a requirement, one for each cause. */
  get violations(): Unexpected[] {
    const all = this.#endings
      .filter((ending) => ending.kind === 'unexpected')
      .filter(({ requirement }) => requirement === undefined || this.#case.enforces(requirement));
    const causeOf = (ending: Unexpected): string => {
      const { api, error } = exchangeOf(framesOfEnding(ending.diagnosis, ending.after)) ?? {};
      return `${requirementOf(this.#case, ending)} ${ending.diagnosis} ${api} ${error}`;
    };
    return [...Map.groupBy(all, causeOf).values()].map(([first]) => first!);
  }

  /**
   * Returns the ending that the last exchanges of the case can explain, given the one with which it has
   * ended. The exchanges of later examples say nothing about an earlier one.
   */
  endingAfterLastExchange(ofCase: Ending | undefined): Ending | undefined {
    // A violation has its own exchanges.
    if (!ofCase || ofCase.kind === 'unexpected' || !this.#endings.includes(ofCase)) return ofCase;
    return this.#last?.frame === this.#newestFrame() ? this.#last?.ending : undefined;
  }

  /** Undoes the short deadlines after a timed-out example, for the runner's own requests after the case. */
  restoreDeadlines(): void {
    const { missing, client } = this.#case;
    missing.limitMs = undefined;
    if (client.waits.unchecked === cutShort) client.waits.unchecked = undefined;
  }

  /**
   * Runs one example. If it fails, this records its ending and prepares for the next one. It throws if the
   * failure ends the whole case.
   */
  async #runOne(work: () => Promise<unknown>): Promise<void> {
    const { client, missing, observations } = this.#case;
    const checksBefore = observations.length;
    missing.connections.clear();
    this.#seenWaits = client.waits.ended.length;
    try {
      await work();
      if (client.waits.hasFailed && observations.slice(checksBefore).some(({ passed }) => !passed))
        this.#recover();
    } catch (error) {
      this.#recover(this.#recordEnding(error));
    }
  }

  /** Records and returns the ending of an example. It throws the error again if that ends the whole case. */
  #recordEnding(error: unknown): Ending {
    const { client, observations, recentExchanges, noteGap } = this.#case;
    const thrown = endingOf(error);
    if (!thrown || !endsOnlyExample(thrown) || client.preconditions.again) throw error;

    const ending = this.#case.withFailedSetup(thrown);
    if (ending === cutShort)
      noteGap('time', 'further steps that took long after an example had timed out', 'all');
    const moment = { after: recentExchanges(), checksBefore: observations.length };
    this.#endings.push(ending.kind === 'unexpected' ? { ...moment, ...ending } : ending);
    this.#last = { ending, frame: this.#newestFrame() };
    return ending;
  }

  #newestFrame(): unknown {
    return this.#case.recentExchanges()[0]?.at(-1);
  }

  /**
   * Abandons the connections that lack a response after a failed example, and shortens later deadlines if it
   * has timed out. It throws `CaseEnded` if a state that all examples need has not come.
   */
  #recover(ending?: Ending): void {
    const { client, missing, observations } = this.#case;
    const unanswered = [...missing.connections.values()].flatMap((timeout) => timeout ?? []);
    const hasWaited = client.waits.ended.slice(this.#seenWaits).some(({ outcome }) => outcome !== 'reached');
    for (const connection of missing.connections.keys()) connection.abandon();
    missing.connections.clear();
    this.#seenWaits = client.waits.ended.length;
    for (const timeout of unanswered.filter(({ api }) => ending && !changesNothing(api)))
      this.#pending.push({ ...timeout, checks: observations.length, endings: this.#endings.length });

    // A state that the examples need has not come, and would not come for the next one.
    if (hasWaited && ending?.kind === 'inconclusive' && !client.waits.hasFailed) throw new CaseEnded(ending);
    if (unanswered.length === 0 && !hasWaited && ending !== cutShort) return;
    this.#timeouts++;
    missing.limitMs = thresholds.afterTimeoutMs;
    // From now on a long wait ends after `afterFailureMs`, with the ending `cutShort`.
    client.waits.hasFailed = true;
    client.waits.unchecked = cutShort;
  }

  /**
   * Discards the checks and endings after a timed-out request whose response has come after all. A broker
   * that was only slow has carried out the request during later examples, which did not expect its effect.
   */
  async #discardAfterLateResponse(): Promise<void> {
    for (const { wasAnswered, checks, endings } of this.#pending) {
      if (!(await wasAnswered())) continue;
      this.#case.truncate(checks);
      this.#endings.length = endings;
      return this.#case.noteGap('time', 'the steps after a request that was answered late', 'all');
    }
  }
}
