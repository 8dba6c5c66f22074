/**
 * Tests a client library. Its cases run several at a time on one cluster, each behind a proxy that injects
 * faults.
 *
 * A case whose operations or features the adapter does not offer is inapplicable. A result that a busy
 * machine may have caused is retried, and judging/verdict/result-of.ts decides between the attempts. A client
 * that does nothing violates no rule, so a pass also needs a *plain use*: the same client must work without
 * faults.
 */
import type { ClientSubject } from '../../driver/subject/client-adapter.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { CaseResult, CheckResult } from '../../judging/result.ts';
import { caseName } from '../../judging/result.ts';
import { judge, type Trace } from '../../judging/verdict/attempt.ts';
import { resultOf } from '../../judging/verdict/result-of.ts';
import type { ClientCase } from '../../other-subjects/client-cases/client-case.ts';
import { bugOfTheClient, sentenceIn } from '../../other-subjects/client-cases/expect-none.ts';
import { plainUsesFor } from '../../other-subjects/client-cases/plain-use.ts';
import { caseResult } from '../case-result.ts';
import type { FrameStore } from '../execution/evidence.ts';
import type { RunOptions } from '../execution/run-options.ts';
import type { AxisValues } from '../parameters.ts';
import type { RunOutcome } from '../scheduling/run-outcome.ts';
import {
  type ClientExecuted,
  type ClientSetting,
  disturbed,
  executeOnClient,
  wrongDataIn,
} from './client-attempt.ts';
import { aboutTheClient, clientEvidence } from './client-evidence.ts';
import { type EachOptions, type Outcome, runEach } from './run-each.ts';

export interface ClientRunOptions
  extends EachOptions<ClientCase>,
    Omit<ClientSetting, 'subject'>,
    Pick<RunOptions, 'jobs'> {
  readonly subject: ClientSubject;
  readonly store: FrameStore;
  readonly keepEveryFrame: boolean;
  /** The run may end before its last case, so a retry does not wait for the others. */
  readonly hasBudget?: boolean;
  readonly note: (line: string) => void;
  /** Gets the result so far of a test that awaits its retry, so that no ending of the run loses it. */
  readonly keepFailure: (soFar: CaseResult) => void;
  readonly keepScenario: (scenario: { readonly model: string }) => void;
}

/** Returns the operations and features that the case needs, and that the adapter lacks. */
export const lackingOperations = (
  { operations, features = [] }: ClientCase,
  subject: ClientSubject,
): string[] => [
  ...[...operations, 'events'].filter((operation) => !subject.operations.has(operation)),
  ...features.filter((feature) => !subject.features.has(feature)).map((feature) => `the feature ${feature}`),
];

/** Runs the selected cases on a client library. Those that its adapter cannot perform are inapplicable. */
export async function runClient(options: ClientRunOptions): Promise<RunOutcome> {
  const run = new ClientRun(options);
  return await runEach(options, {
    surface: 'client',
    jobs: options.jobs,
    refusalOf(definition) {
      const lacking = lackingOperations(definition, options.subject);
      const reason = `the adapter does not offer ${lacking.join(', ')}`;
      return lacking.length > 0 ? { verdict: 'inapplicable', reason } : undefined;
    },
    resultOf: (definition, axis, elapsedMs) => run.resultOf({ definition, axis, elapsedMs }),
  });
}

interface Planned {
  readonly definition: ClientCase;
  readonly axis: AxisValues;
  readonly elapsedMs: () => number;
}

interface Attempt extends ClientExecuted {
  readonly timing: Pick<CaseResult, 'startedAt' | 'durationMs' | 'attempt'>;
  readonly wasAlone: boolean;
}

class ClientRun {
  readonly #options: ClientRunOptions;
  /** Why the client fails each plain use, by its id. */
  readonly #plainUses = new Map<string, Promise<string | undefined>>();
  #begun = 0;
  #running = 0;

  constructor(options: ClientRunOptions) {
    this.#options = options;
  }

  /**
   * Runs a case and returns its result. If timing may have decided it, it is retried: at once, or by the
   * caller after the other cases. Returns `undefined` if the run has ended during the first attempt.
   */
  async resultOf(planned: Planned): Promise<Outcome> {
    const first = await this.#attempt(planned);
    // The run has ended before the case, which counts as left out, so --continue runs it.
    if (isUnfinished(first)) return undefined;

    const isFinal =
      wrongDataIn(first.trace).length > 0 || !dependsOnTime(first) || (first.wasAlone && !wasTooSlow(first));
    if (isFinal) return await this.#result(planned, first);

    const facts = { own: await this.#result(planned, withoutSilence(first)), mayDiffer: true };
    const soFar: CaseResult = { ...resultOf([facts]), surface: 'client' };
    this.#options.keepFailure(soFar);

    const { isNoticeable, totalMs } = first.testBed.delay;
    const isDue = this.#options.hasBudget && !isNoticeable;
    const retry = async (): Promise<CaseResult> => {
      const name = caseName(planned.definition.id, planned.axis);
      this.#options.note(
        isDue
          ? `Repeating ${name}: a timeout may have decided it.`
          : `Repeating ${name} alone: a timeout may have decided it, and the runner had added ${seconds(totalMs)}.`,
      );
      const again = await this.#attempt(planned, first);
      return resultOf(isUnfinished(again) ? [facts] : [facts, { own: await this.#result(planned, again) }]);
    };
    return isDue && !this.#options.signal?.aborted ? await retry() : { retry, soFar };
  }

  /**
   * Executes the case once, as the retry of `first` if that is given, and notes its time and whether it ran
   * alone.
   */
  async #attempt({ definition, axis, elapsedMs }: Planned, first?: Attempt): Promise<Attempt> {
    const attempt = first === undefined ? 1 : 2;
    const startedAt = elapsedMs();
    const number = ++this.#begun;
    const wasFirst = this.#running++ === 0;
    const executed = await executeOnClient(
      definition,
      axis,
      attempt,
      this.#options,
      first?.testBed.failedParts,
    );
    this.#running -= 1;
    const timing = { startedAt, durationMs: elapsedMs() - startedAt, attempt };
    return { ...executed, timing, wasAlone: wasFirst && number === this.#begun };
  }

  /** Judges an attempt, and builds its result with the evidence about the client. */
  async #result({ definition, axis }: Planned, attempt: Attempt): Promise<CaseResult> {
    const { claims, store, keepEveryFrame } = this.#options;
    const { testBed, scenarios, timing } = attempt;
    const { exchange: _ofTheRunner, ...judged } = judge(
      definition,
      await this.#fairTrace(definition, attempt),
      claims,
    );
    const checks = judged.checks.map((check) => aboutTheClient(inPlainWords(check), testBed));

    const hasNoFailure = judged.verdict === 'pass' || judged.verdict === 'inapplicable';
    for (const scenario of hasNoFailure ? [] : scenarios) this.#options.keepScenario(scenario);
    const evidence =
      hasNoFailure && !keepEveryFrame ? [] : clientEvidence(testBed, checks, store, keepEveryFrame);
    return caseResult({
      definition,
      axis,
      judgement: { ...judged, checks },
      evidence,
      timing,
      counters: attempt.trace.counters,
      run: this.#options,
    });
  }

  /**
   * Takes back a failure that the runner may have caused, and a pass of a client that does not work anyway. A
   * process that has ended only after a fault becomes a crash of the client. To decide, it may run the client
   * without faults.
   */
  async #fairTrace(definition: ClientCase, attempt: Attempt): Promise<Trace> {
    const { trace, testBed } = attempt;
    if (dependsOnTime(attempt) && wasTooSlow(attempt)) {
      const reason = `the runner itself kept the client waiting for ${seconds(testBed.delay.totalMs)}: use a quieter machine, fewer --jobs or a higher --timeout-scale`;
      return disturbed(trace, reason);
    }

    if (hasCrashedAtFault(attempt))
      return (await this.#whyUnusable(definition)) === undefined ? asCrash(trace) : trace;

    if (!trace.observations.some(({ passed }) => passed) || hasWorked(attempt)) return trace;
    const why = await this.#whyUnusable(definition);
    if (why === undefined) return trace;
    const observations = trace.observations.filter(({ passed }) => !passed);
    const reason = `the client does not work without a fault either: ${why}`;
    return { ...trace, observations, ending: { kind: 'inconclusive', cause: 'not-reached', reason } };
  }

  /**
   * Returns why the client fails a plain use without faults that the case relies on, or `undefined` if it
   * works.
   */
  async #whyUnusable(definition: ClientCase): Promise<string | undefined> {
    const whys = await Promise.all(plainUsesFor(definition).map((use) => this.#whyNoPlainUse(use)));
    return whys.find((each) => each !== undefined);
  }

  /**
   * Returns why the client fails this plain use, if it does. It runs once for all cases, and a second time if
   * a timeout may have decided it.
   */
  #whyNoPlainUse(use: ClientCase): Promise<string | undefined> {
    const why = async (): Promise<string | undefined> => {
      const first = await executeOnClient(use, {}, 1, this.#options);
      const { trace } = dependsOnTime(first) ? await executeOnClient(use, {}, 2, this.#options) : first;
      return trace.ending && 'reason' in trace.ending ? trace.ending.reason : trace.error?.message;
    };
    if (!this.#plainUses.has(use.id)) this.#plainUses.set(use.id, why());
    return this.#plainUses.get(use.id)!;
  }
}

/** Whether the run has ended during the attempt, before any client was found to be wrong. */
const isUnfinished = ({ testBed }: Attempt): boolean => testBed.isCutShort && testBed.blamed === undefined;

/**
 * Turns an error of the adapter into an inconclusive ending. An adapter that has not responded on a busy
 * machine has only missed a deadline.
 */
function withoutSilence(attempt: Attempt): Attempt {
  const { trace } = attempt;
  return trace.error ? { ...attempt, trace: disturbed(trace, trace.error.message) } : attempt;
}

/**
 * Whether the client's process has ended after it had received a fault from the proxy. The adapter is to
 * blame only if that happens without a fault too.
 */
const hasCrashedAtFault = ({ trace, testBed }: ClientExecuted): boolean =>
  trace.error?.of === 'harness' &&
  testBed.clients.some(
    ({ hasEnded, proxy }) => hasEnded && proxy.situations.some(({ isReceived }) => isReceived),
  );

/** Turns the error of the adapter into a crash of the client, which violates CLT-092. */
function asCrash({ error, ...trace }: Trace): Trace {
  const message = `the client's process ended after the fault: ${error!.message}`;
  return {
    ...trace,
    ending: {
      kind: 'unexpected',
      diagnosis: 'no-progress',
      message,
      requirement: 'CLT-092',
      consequence: 'crash',
    },
  };
}

/** Whether the client has delivered or stored a record, and has reported no error. */
const hasWorked = ({ testBed: { clients } }: ClientExecuted): boolean =>
  clients.some(({ events }) => events.some(({ event }) => event === 'record' || event === 'sent')) &&
  !clients.some(({ hasComplained }) => hasComplained);

/**
 * Whether the case has not passed, and a deadline of the runner or a timeout of the client may be the reason.
 */
function dependsOnTime({ trace, testBed: { clients, delay } }: ClientExecuted): boolean {
  const hasPassed = !trace.ending && !trace.error && trace.observations.every(({ passed }) => passed);
  if (hasPassed || clients.some(({ adapterFailure }) => adapterFailure === 'crashed')) return false;
  if (trace.error)
    return delay.isNoticeable && clients.some(({ adapterFailure }) => adapterFailure === 'silent');
  return clients.some(
    ({ deadline, hasComplained }) => deadline !== undefined || (delay.isNoticeable && hasComplained),
  );
}

/** Whether the runner itself was blocked for long, or has cut a deadline of the client short. */
const wasTooSlow = ({ testBed: { clients, delay } }: ClientExecuted): boolean =>
  delay.longestMs > thresholds.blockedMs || clients.some(({ deadline }) => deadline === 'cut short');

/** A stall is a missed deadline of the runner, and an error may be a missed deadline of the client. */
const missedDeadline = { kind: 'duration', actual: 'late', expected: 'in time', isAbove: true } as const;

/**
 * Makes the description of a client's bug the message of its check, and marks a stall or an
 * error as a missed deadline.
 */
function inPlainWords(check: CheckResult): CheckResult {
  if (check.path !== bugOfTheClient) return check;
  const isLate = check.consequence === 'stall' || check.consequence === 'error';
  return { ...check, message: sentenceIn(check.actual), ...(isLate && { difference: missedDeadline }) };
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
