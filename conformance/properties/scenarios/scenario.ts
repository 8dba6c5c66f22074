/**
 * The plays of one case, on a broker or on a library: it goes on after failures, shrinks them, and turns them
 * into checks.
 */

import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { isAboutData } from '../../driver/checks/consequences.ts';
import type { Expect } from '../../driver/checks/expect.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { shrinkSteps } from './draw.ts';
import { type AnyModel, type Step, scenarioOf, stepsText } from './model.ts';
import { causeOf, type Failure, type Play, type Played, Violation } from './run-steps.ts';
import { requireAllPerformed, type SkippedStep } from './skipped-steps.ts';

const mostNewStarts = 5;

/** A model, and the subject on which it is played. */
export interface Venue {
  readonly context: { readonly expect: Expect } & Pick<CaseContext, 'enforces' | 'keepScenario'> &
    Partial<Pick<CaseContext, 'atTimeLimit'>>;
  readonly model: AnyModel;
  readonly hasRealClock?: boolean;
  /** No failure is shrunk, so each becomes a check when it is seen. */
  readonly reportsAtOnce?: boolean;
  /** Each attempt has new topics, or a new directory. */
  play(how: Omit<Play, 'model'>): Promise<Played>;
  /** Called before the failure is reported, which may be long after it was seen. */
  beforeCheck?(failure: Failure): void;
}

/** What the plays have shown so far. */
interface Plays extends Venue {
  count: number;
  readonly held: RequirementId[];
  /** The shortest of each cause. */
  readonly failures: Map<string | undefined, Failure>;
  /** Those that have become checks. */
  readonly reported: Set<Failure>;
  /** Notes a failure, unless one with its cause is known. */
  add(failure: Failure): void;
}

/** Plays steps as the next attempt, and collects the requirements that have held. */
async function play(plays: Plays, how: Omit<Play, 'model' | 'attempt'>): Promise<Played> {
  const played = await plays.play({ ...how, attempt: plays.count++ });
  if (!how.isImpatient) plays.held.push(...played.held);
  return played;
}

/** Plays the steps once, and reports their failures without shrinking them. */
export const playOnce = async (
  venue: Venue,
  steps: readonly Step[],
  how: Pick<Play, 'isOver' | 'beforeStep'> = {},
): Promise<void> =>
  await judged(venue, async (plays) => {
    await play(plays, { ...how, steps, onFailure: plays.add });
  });

/**
 * Plays steps that a user has written down. Without a failure, a skipped step makes the case inconclusive.
 */
export const playWritten = async (venue: Venue, steps: readonly Step[]): Promise<void> =>
  await judged(venue, async (plays) => {
    const skipped: SkippedStep[] = [];
    const afterStep: Play['afterStep'] = (at, why) => {
      if (why !== undefined) skipped.push({ at, step: steps[at]!, why });
    };
    const { failures, rest } = await play(plays, { steps, afterStep, onFailure: plays.add });
    const isMust = ({ error }: Failure): boolean =>
      !(error instanceof Violation) || requirements[error.requirement].level === 'MUST';
    if (failures.some((failure) => counts(plays, failure) && isMust(failure))) return;

    const why = 'a wrong answer that fails no MUST of this run has ended the sequence before it';
    if (rest[0]) skipped.push({ at: steps.length - rest.length, step: rest[0], why });
    requireAllPerformed(skipped);
  });

/** Makes the checks of all failures that the work has seen, however it ends. */
export async function judged(venue: Venue, work: (plays: Plays) => Promise<void>): Promise<void> {
  const failures: Plays['failures'] = new Map();
  const add = (failure: Failure): void => {
    if (failures.has(causeOf(failure))) return;
    failures.set(causeOf(failure), failure);
    if (venue.reportsAtOnce) report(plays, failure);
  };
  const plays: Plays = { ...venue, count: 0, held: [], failures, reported: new Set(), add };
  let isJudged = false;
  const conclude = (): void => {
    if (isJudged) return;
    isJudged = true;
    judge(plays);
  };
  // A case has a time limit also on a virtual clock, and a failure must not be lost to it.
  venue.context.atTimeLimit?.(conclude);
  await work(plays).finally(conclude);
}

/** Whether a failure counts: it is no violation of a requirement that the run does not enforce. */
export const counts = ({ context }: Plays, { error }: Failure): boolean =>
  !(error instanceof Violation) || context.enforces(error.requirement);

const hasEndedBroker = (failure: Failure): boolean => causeOf(failure) === undefined;

/**
 * Plays the steps, and after a failure that ends the play goes on with the rest on new topics. Such a failure
 * leaves the state unknown, and any part of a scenario is a scenario.
 */
export async function playPastFailures(
  plays: Plays,
  steps: readonly Step[],
  isTimeUp: () => Promise<boolean>,
): Promise<void> {
  let last: Played | undefined = await play(plays, { steps, isTimeUp, onFailure: plays.add });
  const newStarts = plays.model.limits?.newStarts ?? mostNewStarts;
  // The first failure may be the cause of a missing response in a later play, and of whatever else ends it.
  const onFailure = (failure: Failure): void => {
    if ((failure.error instanceof Violation && !failure.isDoubtful) || hasEndedBroker(failure))
      plays.add(failure);
  };
  let isImpatient = false;
  while (last && last.rest.length > 0 && plays.count <= newStarts && !(await isTimeUp())) {
    isImpatient ||= last.hasTimedOut === true && plays.hasRealClock === true;
    last = await play(plays, { steps: last.rest, isImpatient, isTimeUp, onFailure }).catch(() => undefined);
  }
}

/**
 * Searches for a shorter scenario with the same failure. Wrong records and a crash also count if only an
 * attempt to shrink another failure has met them.
 */
export async function shrink(
  plays: Plays,
  first: Failure,
  budget: number,
  isTimeUp: () => Promise<boolean>,
): Promise<void> {
  const beforeStep = async (): Promise<void> => {
    if ([...plays.failures.values()].some(hasEndedBroker) || (await isTimeUp()))
      throw new CaseEnded({ kind: 'inconclusive', cause: 'time-limit', reason: 'shrinking has ended' });
  };
  const onFailure = (failure: Failure): void => {
    const { error, isDoubtful } = failure;
    const isSerious =
      error instanceof Violation ? isAboutData(error.consequence) && !isDoubtful : hasEndedBroker(failure);
    if (causeOf(failure) === causeOf(first)) plays.failures.set(causeOf(first), failure);
    else if (isSerious) plays.add(failure);
  };
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    await beforeStep();
    const { failures } = await play(plays, { steps, isImpatient: true, beforeStep, onFailure });
    return failures.some((each) => causeOf(each) === causeOf(first));
  };
  // The first failure stands, whatever ends a later attempt.
  await shrinkSteps(plays.model, first.steps, stillFails, budget).catch(() => undefined);
}

/** Makes the check of a violation, once. */
function report(plays: Plays, failure: Failure): void {
  const { error, shown, after } = failure;
  if (!(error instanceof Violation) || plays.reported.has(failure)) return;

  plays.reported.add(failure);
  plays.beforeCheck?.(failure);
  const label = `${error.message} after ${stepsText(shown)}`;
  plays.context.expect(error.named, error.actual, label, { ...error.meaning, after }).equals(error.expected);
}

/** Reports the collected failures as checks of the case, and ends it if one of them has ended a play. */
function judge(plays: Plays): void {
  const { expect, keepScenario } = plays.context;
  const failures = [...plays.failures.values()];
  const ended = failures.find(hasEndedBroker) ?? failures.find(({ error }) => error instanceof CaseEnded);
  // The runner counts an unexpected ending against the first requirement of the model that has no check.
  for (const requirement of ended ? [] : plays.held)
    expect(requirement, 'as the model', 'the response').equals('as the model');
  for (const failure of failures) {
    if (counts(plays, failure)) keepScenario(scenarioOf(plays.model, failure.steps));
    report(plays, failure);
  }
  if (!(ended?.error instanceof CaseEnded)) return;
  plays.beforeCheck?.(ended);
  const { ending } = ended.error;
  throw new CaseEnded(ending.kind === 'unexpected' ? { ...ending, after: ended.after } : ending);
}
