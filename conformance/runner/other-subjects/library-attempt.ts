/**
 * Runs a case for libraries once, and returns its checks, with the calls and answers of the failed ones.
 *
 * An error of the adapter gives the verdict `harness-fault`, and an unexpected exception `kit-fault`. Neither
 * counts against the library.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { makeExpect, type Observation } from '../../driver/checks/expectations.ts';
import { CaseEnded, type Ending, unexpected } from '../../driver/endings.ts';
import { Gaps } from '../../driver/gaps.ts';
import { checkedAnswer, shown } from '../../driver/library/check-answer.ts';
import type {
  LibraryAnswer,
  LibraryArgs,
  LibraryOk,
  LibraryOperationName,
  LibraryOutcome,
} from '../../driver/library/operations.ts';
import { AdapterError, type LibrarySubject } from '../../driver/library/subject.ts';
import type { Trace } from '../../judging/verdict/attempt.ts';
import type {
  FailureFacts,
  LibraryCase,
  ModelContext,
} from '../../other-subjects/library-cases/library-case.ts';
import { withReadableRecords } from '../../properties/library/record-text.ts';
import { WireError } from '../../wire/wire-error.ts';
import { outcomeOfException } from '../execution/case-outcome.ts';

/** One request with its answer. */
export interface Exchange {
  readonly operation: LibraryOperationName;
  readonly args: object;
  readonly answer: unknown;
}

/** The exchange before a failed check, with what has led to it. */
export interface CheckedExchange extends Exchange, Omit<FailureFacts, 'history'> {
  readonly history: readonly (Exchange | string)[];
  /** The part of the answer that has failed a check, as a JSON Pointer. */
  readonly field?: string | undefined;
}

export interface LibraryAttempt {
  readonly trace: Trace;
  /** The last exchange before each failed check, or before an early end. */
  readonly exchanges: readonly Exchange[];
  /** The exchange of each failed check, by its label. */
  readonly checked: ReadonlyMap<string | undefined, CheckedExchange>;
}

interface Execution extends Pick<ModelContext, 'random' | 'enforces' | 'keepScenario'> {
  readonly definition: LibraryCase;
  readonly axis: Readonly<Record<string, string>>;
  readonly subject: LibrarySubject;
  readonly directory: string;
}

/** The calls that one run of a case has made to the library, and its checks. */
class LibraryCaseRun {
  readonly gaps: Gaps;
  readonly observations: Observation[] = [];
  readonly exchanges = new Set<Exchange>();
  readonly checked = new Map<string | undefined, CheckedExchange>();
  /** The endings of the examples that have ended early. */
  readonly endings: Ending[] = [];
  last: CheckedExchange | undefined;
  /** The operations on the log in `#directory` so far, except reads. */
  #history: CheckedExchange['history'] = [];
  #directory: unknown;
  readonly #subject: LibrarySubject;

  constructor(subject: LibrarySubject, declared: readonly string[]) {
    this.#subject = subject;
    this.gaps = new Gaps(declared);
  }

  /**
   * Calls the library, remembers the exchange, and returns its validated result or error. An unsupported
   * operation ends the case.
   */
  async ask<Name extends LibraryOperationName>(
    operation: Name,
    args: LibraryArgs<Name>,
  ): Promise<LibraryOutcome<Name>> {
    if ('directory' in args && args.directory !== this.#directory) {
      this.#directory = args.directory;
      this.#history = [];
    }

    const history = this.#history;
    this.last = { operation, args, answer: undefined, history };
    const answer = await this.#subject.call(operation, args);
    this.last = { operation, args, answer, history };
    if (this.#directory !== undefined && operation !== 'log.read') this.note({ operation, args, answer });
    return requireSupported(checkedAnswer(operation, answer, this.#subject.source));
  }

  /** Adds a step to the history of the log. */
  note(step: Exchange | string): void {
    this.#history = [...this.#history, step];
  }

  /** Records a check, and keeps the last exchange if it has failed. */
  observe(observation: Observation): void {
    this.observations.push(observation);
    if (!observation.passed) this.keepLast(observation);
  }

  /** Keeps the last exchange as evidence, under the label of the check. The ending of a case has no label. */
  keepLast({ at, field }: Pick<Observation, 'at' | 'field'> = {}): void {
    if (this.last === undefined) return;
    this.exchanges.add(this.last);
    this.checked.set(at, { ...this.last, field });
  }

  /**
   * Runs one example, and returns whether none of its checks has failed. An unexpected error fails
   * `requirement`, and an unsupported example is left out; neither ends the case.
   */
  async example(requirement: RequirementId, title: string, work: () => Promise<void>): Promise<boolean> {
    const earlier = this.observations.length;
    try {
      await work();
    } catch (error) {
      const { ending } = endingOf(error);
      if (ending?.kind === 'inapplicable')
        this.gaps.note('not-offered', `some examples: ${ending.reason}`, []);
      else if (ending?.kind === 'unexpected') {
        const { diagnosis, message: actual } = ending;
        const texts = { at: title, actual, expected: 'a result', message: `${actual}, for ${title}` };
        this.observe({ requirement, passed: false, diagnosis, consequence: 'stall', ...texts });
      } else if (ending?.kind !== 'stopped') throw error;
      this.endings.push(ending);
    }
    return this.observations.slice(earlier).every(({ passed }) => passed);
  }
}

const keptResults = new WeakMap<LibrarySubject, Map<string, Promise<unknown>>>();

/**
 * Returns a function that runs work only once for each key on this library, and shares its result between
 * cases.
 */
function onceFor(subject: LibrarySubject): ModelContext['once'] {
  const results = keptResults.get(subject) ?? new Map<string, Promise<unknown>>();
  keptResults.set(subject, results);
  return async <Value>(key: string, work: () => Promise<Value>) => {
    if (!results.has(key)) results.set(key, work());
    return (await results.get(key)) as Value;
  };
}

/** Builds the context through which a case calls the library and makes its checks. */
function contextOf(run: LibraryCaseRun, { definition, subject, ...given }: Execution): ModelContext {
  const expect = makeExpect(definition.checks, (observation) => run.observe(observation));
  const call: ModelContext['call'] = async (operation, args) =>
    okOf(operation, await run.ask(operation, args));
  let decodings = 0;

  return {
    ...given,
    call,
    errorOf: async (operation, args) => {
      const answer = await run.ask(operation, args);
      return 'error' in answer ? answer.error.code : undefined;
    },
    example: run.example.bind(run),
    answers: async (requirement, operation, args, expected) => {
      const hasRecords = operation === 'batch.decode' || operation === 'oldMessages.decode';
      const title = hasRecords ? `example ${++decodings} of ${operation}` : `${operation}(${shown(args)})`;
      const compared = (answer: object): unknown => (hasRecords ? withReadableRecords(answer) : answer);
      return await run.example(requirement, title, async () => {
        const answer = await call(operation, args);
        run.last = { ...run.last!, about: `the answer to ${operation}` };
        expect(requirement, compared(answer), `the answer to ${title}`).equals(compared(expected));
      });
    },
    expect,
    offers: (operation) => subject.operations.has(operation),
    hasFeature: (feature) => subject.features?.includes(feature) ?? false,
    once: onceFor(subject),
    noteGap: run.gaps.note,
    markExchange: () => {
      const marked = run.last;
      return (facts) => {
        run.last = marked && { ...marked, ...facts };
      };
    },
    kill: async () => {
      run.note('the process is killed');
      await subject.kill!();
    },
    noteDamage: (text) => run.note(text),
  };
}

/** Runs the case, and returns what it has observed. It never throws. */
export async function executeOnLibrary(execution: Execution): Promise<LibraryAttempt> {
  const { definition, subject } = execution;
  const run = new LibraryCaseRun(subject, definition.checks);
  const ended = await definition.run(contextOf(run, execution)).then(() => undefined, endingOf);
  if (ended) run.keepLast();

  const { observations, checked } = run;
  const [ending] = run.endings;
  // A case whose examples are all unsupported is inapplicable.
  const ofExamples = ending && (observations.length === 0 ? { ending } : { unchecked: definition.checks });
  return {
    trace: { observations, counters: {}, gaps: run.gaps.all, ...(ended ?? ofExamples) },
    exchanges: [...run.exchanges],
    checked,
  };
}

/** Returns the answer, or ends the case as inapplicable if the library does not support the request. */
function requireSupported<Name extends LibraryOperationName>(
  answer: LibraryAnswer<Name>,
): LibraryOutcome<Name> {
  if (!('unsupported' in answer)) return answer as LibraryOutcome<Name>;
  const { feature, reason } = answer.unsupported;
  throw new CaseEnded({ kind: 'inapplicable', reason: `the library does not support ${feature}: ${reason}` });
}

/** Returns the result of an operation, or ends the case with a failure if the answer is an error. */
function okOf<Name extends LibraryOperationName>(
  operation: Name,
  answer: LibraryOutcome<Name>,
): LibraryOk<Name> {
  if ('ok' in answer) return answer.ok;
  const { code, message } = answer.error;
  return unexpected('error-answer', `${operation} answered the error ${code}: ${message}`);
}

/** Turns an exception into the ending of the case, or into an error of the adapter or of ktck. */
function endingOf(error: unknown): Pick<Trace, 'ending' | 'error'> {
  if (error instanceof CaseEnded) return { ending: error.ending };
  if (error instanceof AdapterError) return { error: { of: 'harness', message: error.message } };
  // With an offset, the library's bytes cannot be decoded. Without one, the case has failed to encode.
  if (error instanceof WireError && error.offset >= 0) {
    const message = `bytes from the library cannot be decoded: ${error.message}`;
    return { ending: { kind: 'unexpected', diagnosis: 'undecodable', message } };
  }
  return outcomeOfException(error);
}
