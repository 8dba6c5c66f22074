/**
 * A generated scenario: random steps that are drawn from a model, run on a broker or a library, and shrunk if
 * they fail.
 *
 * Many bugs depend on an order of requests that no fixed case has. A *model* (`model.ts`) keeps the state
 * that a client may expect of one mechanism, such as the records of a partition. Each kind of step sends
 * requests, compares the responses with that state, and updates it. A *scenario* is a list of such steps, as
 * plain data.
 *
 *     drawn       a b c d e f g h
 *     run 0       a b c d ✗             a wrong response to d leaves the state of the model unknown
 *     run 1               e f g h       so the remaining steps run on new topics
 *     shrinking   a b                   passes
 *                     c d ✗             fails in the same way
 *                       d               passes, so "c d" is reported, and saved for `--cases`
 *
 * An unfinished broker would show only its most frequent bug if a scenario ended at its first failure, and a
 * failure after sixty steps is hard to read. Going on and shrinking both rest on one invariant: any part of a
 * scenario is a scenario. Each run has new names for its topics and groups, so it needs no new cluster.
 *
 * Some faults leave traces that outlast the topics, as those of the rounds do. Such a scenario needs a new
 * cluster for each run, so only `ktck fuzz` shrinks it.
 *
 * `model-case.ts` makes the cases of a model and sets their limits. `run-steps.ts` performs one run.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { isAboutData } from '../../driver/checks/consequences.ts';
import type { Expect } from '../../driver/checks/expect.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { drawSteps, shrinkSteps } from './draw.ts';
import { causeOf, type Failure, Violation } from './failure.ts';
import { type AnyModel, type Step, scenarioOf, stepsText } from './model.ts';
import type { RunRequest, RunResult } from './run-steps.ts';
import { requireAllPerformed, type SkippedStep } from './skipped-steps.ts';

const mostNewStarts = 5;

/** Draws a scenario, runs it past its failures, shrinks these, and reports them as checks of the case. */
export async function runDrawnScenario(target: ScenarioTarget, plan: ScenarioPlan): Promise<void> {
  // 1. Draw the steps. They are all the randomness that the scenario has, so a saved scenario repeats it.
  const steps = plan.select(await drawSteps(target.model, plan.seed, plan.withFaults));
  const runs = new ScenarioRuns(target);

  try {
    // 2. Run them on new topics, until a failure leaves the state of the model unknown.
    const first = await runs.run({ steps, isTimeUp: plan.isTimeUp, onFailure: runs.add });

    // 3. Run the remaining steps, so that this failure hides no other one.
    await runRemainingSteps(runs, first, plan.isTimeUp);

    // 4. For each cause, search for the shortest scenario that still fails.
    const failures = runs.all.filter(runs.counts);
    for (const failure of failures) await shrink(runs, failure, await plan.shrinkLimits(failures.length));
  } finally {
    // 5. Report each failure with its shortest scenario, however the runs have ended.
    runs.report();
  }
}

/** A model, and the subject on which it is run. */
export interface ScenarioTarget {
  readonly context: { readonly expect: Expect } & Pick<CaseContext, 'enforces' | 'keepScenario'> &
    Partial<Pick<CaseContext, 'atTimeLimit'>>;
  readonly model: AnyModel;
  readonly hasRealClock?: boolean;
  /** No failure is shrunk, so each becomes a check when it is seen. */
  readonly reportsAtOnce?: boolean;
  /** Performs one run, on new topics or in a new directory. */
  run(how: Omit<RunRequest, 'model'>): Promise<RunResult>;
  /** Called before the failure is reported, which may be long after it was seen. */
  beforeCheck?(failure: Failure): void;
}

/** What to draw, and how long to go on. */
export interface ScenarioPlan {
  readonly seed: number;
  readonly withFaults: boolean;
  /** Returns those of the drawn steps that are run. */
  select(drawn: readonly Step[]): readonly Step[];
  /** Whether no further step may begin. */
  readonly isTimeUp: IsTimeUp;
  /** Returns the limits for shrinking the next one of so many failures. */
  shrinkLimits(failures: number): Promise<ShrinkLimits>;
}

type IsTimeUp = () => Promise<boolean>;
type ShrinkLimits = { readonly attempts: number; readonly isTimeUp: IsTimeUp };

const hasEndedBroker = (failure: Failure): boolean => causeOf(failure) === undefined;

// ── The runs of one scenario, and their report ──

/** Collects the failures of all runs. A case sees them only at the end, because shrinking replaces them. */
class ScenarioRuns {
  readonly target: ScenarioTarget;
  /** The number of runs so far. */
  count = 0;
  /** The shortest failure of each cause. */
  readonly failures = new Map<string | undefined, Failure>();
  /** The requirement of each check that has held. */
  readonly #held: RequirementId[] = [];
  readonly #checked = new Set<Failure>();
  #isReported = false;

  constructor(target: ScenarioTarget) {
    this.target = target;
    // A case has a time limit also on a virtual clock, and a failure must not be lost to it.
    target.context.atTimeLimit?.(() => this.report());
  }

  get all(): Failure[] {
    return [...this.failures.values()];
  }

  /** Runs steps with new names, and collects the requirements that have held. */
  async run(how: Omit<RunRequest, 'model' | 'number'>): Promise<RunResult> {
    const result = await this.target.run({ ...how, number: this.count++ });
    if (!how.isImpatient) this.#held.push(...result.held);
    return result;
  }

  /** Notes a failure, unless one with its cause is known. */
  readonly add = (failure: Failure): void => {
    if (this.failures.has(causeOf(failure))) return;
    this.failures.set(causeOf(failure), failure);
    if (this.target.reportsAtOnce) this.#check(failure);
  };

  /** Whether a failure counts. The violation of a requirement that is not enforced does not. */
  readonly counts = ({ error }: Failure): boolean =>
    !(error instanceof Violation) || this.target.context.enforces(error.requirement);

  /**
   * Reports the failures as checks, once. It ends the case if a crash or a missing response has ended a run.
   */
  report(): void {
    if (this.#isReported) return;
    this.#isReported = true;
    const { target, all } = this;
    const { expect, keepScenario } = target.context;
    const ended = all.find(hasEndedBroker) ?? all.find(({ error }) => error instanceof CaseEnded);

    // The runner counts an unexpected ending against the first requirement of the model that has no check.
    for (const requirement of ended ? [] : this.#held)
      expect(requirement, 'as the model', 'the response').equals('as the model');
    for (const failure of all) {
      if (this.counts(failure)) keepScenario(scenarioOf(target.model, failure.steps));
      this.#check(failure);
    }

    if (!(ended?.error instanceof CaseEnded)) return;
    target.beforeCheck?.(ended);
    const { ending } = ended.error;
    throw new CaseEnded(ending.kind === 'unexpected' ? { ...ending, after: ended.after } : ending);
  }

  /** Makes the check of a violation, once. */
  #check(failure: Failure): void {
    const { error, shown, after } = failure;
    if (!(error instanceof Violation) || this.#checked.has(failure)) return;

    this.#checked.add(failure);
    this.target.beforeCheck?.(failure);
    const label = `${error.message} after ${stepsText(shown)}`;
    this.target.context
      .expect(error.named, error.actual, label, { ...error.meaning, after })
      .equals(error.expected);
  }
}

// ── Going on after a failure ──

/**
 * Runs the steps that a failure has left over, on new topics, and does so again after each further failure.
 */
async function runRemainingSteps(runs: ScenarioRuns, first: RunResult, isTimeUp: IsTimeUp): Promise<void> {
  const { model, hasRealClock } = runs.target;
  const newStarts = model.limits?.newStarts ?? mostNewStarts;
  // The first failure may be the cause of a missing response in a later run, and of whatever else ends it.
  const onFailure = (failure: Failure): void => {
    if ((failure.error instanceof Violation && !failure.isDoubtful) || hasEndedBroker(failure))
      runs.add(failure);
  };

  let last: RunResult | undefined = first;
  let isImpatient = false;
  while (last && last.rest.length > 0 && runs.count <= newStarts && !(await isTimeUp())) {
    isImpatient ||= last.hasTimedOut === true && hasRealClock === true;
    last = await runs.run({ steps: last.rest, isImpatient, isTimeUp, onFailure }).catch(() => undefined);
  }
}

// ── Shrinking ──

/**
 * Searches for a shorter scenario with the same failure. Wrong records and a crash also count if only an
 * attempt to shrink another failure has met them.
 */
async function shrink(
  runs: ScenarioRuns,
  first: Failure,
  { attempts, isTimeUp }: ShrinkLimits,
): Promise<void> {
  const beforeStep = async (): Promise<void> => {
    if (runs.all.some(hasEndedBroker) || (await isTimeUp()))
      throw new CaseEnded({ kind: 'inconclusive', cause: 'time-limit', reason: 'shrinking has ended' });
  };
  const onFailure = (failure: Failure): void => {
    const { error, isDoubtful } = failure;
    const isSerious =
      error instanceof Violation ? isAboutData(error.consequence) && !isDoubtful : hasEndedBroker(failure);
    if (causeOf(failure) === causeOf(first)) runs.failures.set(causeOf(first), failure);
    else if (isSerious) runs.add(failure);
  };
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    await beforeStep();
    const { failures } = await runs.run({ steps, isImpatient: true, beforeStep, onFailure });
    return failures.some((each) => causeOf(each) === causeOf(first));
  };

  // The first failure stands, whatever ends a later attempt.
  await shrinkSteps(runs.target.model, first.steps, stillFails, attempts).catch(() => undefined);
}

// ── Scenarios whose steps are given ──

/** Runs the steps once, and reports their failures without shrinking them. */
export async function runOnce(
  target: ScenarioTarget,
  steps: readonly Step[],
  how: Pick<RunRequest, 'isOver' | 'beforeStep'> = {},
): Promise<void> {
  const runs = new ScenarioRuns(target);
  await runs.run({ ...how, steps, onFailure: runs.add }).finally(() => runs.report());
}

/** Runs steps that a user has written down. Without a failure, a skipped step makes the case inconclusive. */
export async function runWritten(target: ScenarioTarget, steps: readonly Step[]): Promise<void> {
  const runs = new ScenarioRuns(target);
  const skipped: SkippedStep[] = [];
  const afterStep: RunRequest['afterStep'] = (at, why) => {
    if (why !== undefined) skipped.push({ at, step: steps[at]!, why });
  };
  const { failures, rest } = await runs
    .run({ steps, afterStep, onFailure: runs.add })
    .finally(() => runs.report());

  const isMust = ({ error }: Failure): boolean =>
    !(error instanceof Violation) || requirements[error.requirement].level === 'MUST';
  if (failures.some((failure) => runs.counts(failure) && isMust(failure))) return;

  const why = 'a wrong answer that fails no MUST of this run has ended the sequence before it';
  if (rest[0]) skipped.push({ at: steps.length - rest.length, step: rest[0], why });
  requireAllPerformed(skipped);
}
