/**
 * Plays the steps of a scenario on a subject, until an answer leaves the state of the model unknown.
 *
 * Shape   `attempt` is part of all names, so that each attempt has new topics, groups and transactional ids.
 * Units   waits count answered requests, not time, so that a busy machine gets more of it.
 */

import { isDeepStrictEqual } from 'node:util';
import { errorRow } from '../../../spec/protocol/errors.ts';
import * as code from '../../../spec/protocol/generated/error-codes.ts';
import { splitClause, type WithClause } from '../../../spec/requirements/clauses.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { consequenceOf, isAboutData } from '../../driver/checks/consequences.ts';
import { type Difference, differenceOf } from '../../driver/checks/difference.ts';
import { type Consequence, type Meaning, meaningOf } from '../../driver/checks/meaning.ts';
import type { RecentExchanges } from '../../driver/client/transcript.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { comparisonsOf } from '../../faults/workload/comparisons.ts';
import type { Check, Checks } from '../../faults/workload/context.ts';
import {
  type AnyModel,
  hasFaults,
  isKill,
  kindsOf,
  type Model,
  type ScenarioContext,
  type Step,
} from './model.ts';
import { ShownSteps } from './shown-steps.ts';

/** An answer that the model does not allow. */
export class Violation extends Error {
  override readonly name = 'Violation';
  readonly requirement: RequirementId;
  readonly actual: unknown;
  readonly expected: unknown;
  /** The requirement with its clause, as the model has named it. */
  readonly named: WithClause<RequirementId>;
  readonly meaning: Meaning;
  readonly difference: Difference;
  readonly consequence: Consequence;

  constructor(...[named, what, actual, expected, meaning]: Parameters<Check>) {
    super(what);
    this.named = named;
    this.requirement = splitClause<RequirementId>(named).requirement;
    this.actual = actual;
    this.expected = expected;
    this.meaning = meaningOf(meaning);
    this.difference = differenceOf(actual, { values: [expected], text: '' }, this.meaning.compares);
    this.consequence =
      this.meaning.consequence ?? consequenceOf(this.difference, requirements[this.requirement].harm);
  }
}

export interface Failure {
  /** Besides a violation: the broker has closed a connection, has not answered, or has ended. */
  readonly error: Violation | CaseEnded;
  /** The steps up to the one that failed, without those that were skipped. */
  readonly steps: readonly Step[];
  /** The same for a report: only what has run. */
  readonly shown: readonly Step[];
  /** The requests before the failure. */
  readonly after: RecentExchanges;
  /** An impatient wait had timed out, so the broker may only have been slow. */
  readonly isDoubtful: boolean;
}

export interface Play<Of extends AnyModel = Model> {
  readonly model: Of;
  readonly steps: readonly Step[];
  readonly attempt: number;
  /** Waits only briefly for what a broker may do with a delay. */
  readonly isImpatient?: boolean;
  /** Asked before each step; the remaining steps are left out, and the last checks are made. */
  readonly isTimeUp?: () => Promise<boolean>;
  /** The same for steps that need not all be played. */
  readonly isOver?: () => Promise<boolean>;
  /** Gets each failure at once, so that it counts however the play ends. */
  readonly onFailure?: (failure: Failure) => void;
  /** Called before each step with its index, and before the last checks with the number of steps. */
  readonly beforeStep?: (index: number) => void | Promise<void>;
  /** Called after each step that has not failed, with the reason if it was skipped. */
  readonly afterStep?: (index: number, whySkipped: string | undefined) => void;
}

export interface Played {
  /** A wait had timed out before the failure that ended it. */
  readonly hasTimedOut?: boolean;
  /** The requirement of each check that held. */
  readonly held: readonly RequirementId[];
  /** The first of each cause. */
  readonly failures: readonly Failure[];
  /** The steps that a failure has left unplayed, if the subject can go on. */
  readonly rest: readonly Step[];
}

/**
 * Returns a key under which failures count as the same; wrong records are not the same as another wrong
 * value. One that has ended a broker has none, because no attempt can follow it.
 */
export function causeOf({ error }: Pick<Failure, 'error'>): string | undefined {
  if (error instanceof Violation)
    return `${error.requirement} ${isAboutData(error.consequence) ? error.consequence : ''}${error.meaning.question ?? ''}`;
  return error.ending.kind === 'unexpected' ? error.ending.diagnosis : undefined;
}

/** After these a request may have had an effect, or its client must take another step. */
const noRefusals: readonly unknown[] = [
  code.NONE,
  code.UNKNOWN_SERVER_ERROR,
  code.REQUEST_TIMED_OUT,
  code.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  code.DUPLICATE_SEQUENCE_NUMBER,
  code.REBALANCE_IN_PROGRESS,
  code.MEMBER_ID_REQUIRED,
];

/**
 * Whether a request was refused, but with another error than expected. It has then changed as little as with
 * the right one.
 */
const isOtherRefusal = ({ difference, actual, expected }: Violation): boolean =>
  difference.kind === 'error' &&
  [actual, expected].every(
    (each) => typeof each === 'number' && errorRow(each) && !noRefusals.includes(each),
  );

/** Makes a check function that reports unequal values to `violated`, and equal ones to `holds`. */
export const comparing =
  (violated: (violation: Violation) => void, holds?: (requirement: RequirementId) => void): Check =>
  (requirement, what, actual, expected, meaning) => {
    if (!isDeepStrictEqual(actual, expected))
      violated(new Violation(requirement, what, actual, expected, meaning));
    else if (!meaningOf(meaning).isVacuous) holds?.(splitClause<RequirementId>(requirement).requirement);
  };

const timeoutsMs = { patient: 60_000, impatient: 4_000 };

/** Whether an error is the subject's failure: a violation, an unexpected response or a crash. */
const isFailure = (error: unknown): error is Failure['error'] =>
  error instanceof Violation ||
  (error instanceof CaseEnded && (error.ending.kind === 'unexpected' || error.ending.kind === 'gone'));

/** Begins a model, and plays the steps of one scenario on it. */
export const playSteps = async (context: CaseContext, play: Play): Promise<Played> =>
  await playFrom(
    context,
    play,
    async (observer) => await play.model.begin(scenarioContextOf(context, play, observer)),
  );

/** Plays the steps from the state that `begin` makes. */
export async function playFrom(
  context: Pick<CaseContext, 'recentExchanges' | 'noteGap'>,
  play: Play<AnyModel>,
  begin: (observer: Observer) => Promise<unknown>,
): Promise<Played> {
  const { model, steps, beforeStep } = play;
  const kinds = kindsOf(model);
  const held: RequirementId[] = [];
  let begun = 0;
  const failures: Failure[] = [];
  const shown = new ShownSteps();
  const skipped = new Map<number, { readonly why: string; readonly instead: readonly Step[] }>();
  let state: unknown;
  let hasTimedOut = false;
  const note = (error: Failure['error']): void => {
    if (failures.some((each) => causeOf(each) === causeOf({ error }))) return;
    const isDoubtful = hasTimedOut && play.isImpatient === true;
    const failure = {
      error,
      steps: steps.slice(0, begun).flatMap((step, at) => skipped.get(at)?.instead ?? step),
      shown: shown.steps,
      after: (error instanceof Violation && error.meaning.after) || context.recentExchanges(),
      isDoubtful,
    };
    failures.push(failure);
    play.onFailure?.(failure);
  };
  const timedOut = (): void => {
    hasTimedOut = true;
  };
  const holds = (requirement: RequirementId): void => void held.push(requirement);
  const check = comparing((violation) => {
    note(violation);
    if (!isOtherRefusal(violation)) throw violation;
  }, holds);
  const skipStep: ScenarioContext['skipStep'] = (why, ...instead) =>
    void skipped.set(begun - 1, { why, instead });
  const missStep = (why: string): void => skipStep(why, ...steps.slice(begun - 1, begun));
  try {
    const advise = comparing(note, holds);
    state = await begin({ check, advise, timedOut, showAs: shown.replace, skipStep, missStep });
    for (const step of steps) {
      if ((await play.isOver?.()) || model.isOver?.(state)) break;
      if (await play.isTimeUp?.()) {
        context.noteGap('time', `${shareText(model, steps.slice(begun), steps)}, for lack of time`, 'all');
        break;
      }
      await beforeStep?.(begun);
      begun += 1;
      shown.begin(step, !kinds[step.do]!.showsRequests && hasFaults(model, [step]));
      await kinds[step.do]!.perform(state, step as never);
      play.afterStep?.(begun - 1, skipped.get(begun - 1)?.why);
    }
    await beforeStep?.(begun);
    shown.end();
    await model.end(state);
    return { held, failures, rest: [] };
  } catch (error) {
    if (!isFailure(error)) throw error;
    note(error);
    // The failure stands even if a broker does not come back.
    if (state !== undefined) await model.restore?.(state).catch(() => undefined);
    const goesOn = begun > 0 && (error instanceof Violation || causeOf({ error }) === 'closed');
    return { held, failures, hasTimedOut, rest: goesOn ? steps.slice(begun) : [] };
  } finally {
    const isReadLater = hasFaults(model, steps) && !play.isImpatient;
    if (state !== undefined && !isReadLater) await model.discard?.(state).catch(() => undefined);
  }
}

/** Says how much of a scenario was played, as in `31 of 63 steps with 8 of 11 faults`. */
function shareText(model: AnyModel, some: readonly Step[], all: readonly Step[]): string {
  const faultsIn = (steps: readonly Step[]): number =>
    steps.filter((step) => hasFaults(model, [step])).length;
  const faults = faultsIn(all) > 0 ? ` with ${faultsIn(some)} of ${faultsIn(all)} faults` : '';
  return `${some.length} of ${all.length} steps${faults}`;
}

/** Where a stage reports to its play. */
interface Observer extends Checks, Pick<ScenarioContext, 'showAs' | 'skipStep'> {
  timedOut(): void;
  /** The current step has run, but has not brought its situation about. */
  missStep(why: string): void;
}

/** Builds the stage through which a model sends requests, waits and checks during one play. */
function scenarioContextOf(context: CaseContext, play: Play, observer: Observer): ScenarioContext {
  const { check, advise, timedOut, showAs, skipStep, missStep } = observer;
  const { client, topicName } = context;
  const eventually: ScenarioContext['eventually'] = async (read, isDone) => {
    const timeoutMs = timeoutsMs[play.isImpatient ? 'impatient' : 'patient'];
    const value = await client.within(timeoutMs, read, isDone);
    if (!isDone(value)) timedOut();
    return value;
  };
  return {
    ...context,
    ...comparisonsOf({ check, advise }),
    showAs,
    skipStep,
    noteGap(cause, text, requirements, options) {
      context.noteGap(cause, text, requirements, options);
      if (requirements === 'all') missStep(`the test has left out ${text}`);
    },
    eventually,
    async reaches(requirement, what, read, expected, meaning) {
      check(
        requirement,
        what,
        await eventually(read, (now) => isDeepStrictEqual(now, expected)),
        expected,
        meaning,
      );
    },
    topicName: (suffix = 't') => topicName(`${play.attempt}-${suffix}`),
    version: (api, wanted) => client.version(api, Math.max(wanted, client.versions(api)?.min ?? 0)),
    hasFaults: hasFaults(play.model, play.steps),
    durable: play.steps.some(isKill) ? { 'flush.messages': '1' } : {},
  };
}
