/**
 * Performs one run of a scenario: its steps in order, until an answer leaves the state of the model unknown.
 *
 * Its waits count answered requests, not time, so that a busy machine gets more of it.
 */

import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { comparisonsOf } from '../../faults/workload/comparisons.ts';
import type { Checks } from '../../faults/workload/context.ts';
import { causeOf, comparing, type Failure, isFailure, isOtherRefusal, Violation } from './failure.ts';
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

export interface RunRequest<Of extends AnyModel = Model> {
  readonly model: Of;
  readonly steps: readonly Step[];
  /** It is part of all names, so that each run has new topics, groups and transactional ids. */
  readonly number: number;
  /** Waits only briefly for what a broker may do with a delay. */
  readonly isImpatient?: boolean;
  /**
   * Whether the time is up, which is asked before each step. The remaining steps are left out, and the last
   * checks are made.
   */
  readonly isTimeUp?: () => Promise<boolean>;
  /** Like `isTimeUp`, for steps that need not all be run, so that no gap is reported. */
  readonly isOver?: () => Promise<boolean>;
  /** Gets each failure at once, so that it counts however the run ends. */
  readonly onFailure?: (failure: Failure) => void;
  /** Called before each step with its index, and before the last checks with the number of steps. */
  readonly beforeStep?: (index: number) => void | Promise<void>;
  /** Called after each step that has not failed, with the reason if it was skipped. */
  readonly afterStep?: (index: number, whySkipped: string | undefined) => void;
}

export interface RunResult {
  /** A wait had timed out before the failure that ended it. */
  readonly hasTimedOut?: boolean;
  /** The requirement of each check that held. */
  readonly held: readonly RequirementId[];
  /** The first failure of each cause. */
  readonly failures: readonly Failure[];
  /** The steps that a failure has left over, if the subject can go on. */
  readonly rest: readonly Step[];
}

const timeoutsMs = { patient: 60_000, impatient: 4_000 };

/** Begins a model, and runs the steps of one scenario on it. */
export const runSteps = async (context: CaseContext, run: RunRequest): Promise<RunResult> =>
  await runStepsFrom(
    context,
    run,
    async (observer) => await run.model.begin(scenarioContextOf(context, run, observer)),
  );

/** Runs the steps from the state that `begin` makes. */
export async function runStepsFrom(
  context: Pick<CaseContext, 'recentExchanges' | 'noteGap'>,
  run: RunRequest<AnyModel>,
  begin: (observer: RunObserver) => Promise<unknown>,
): Promise<RunResult> {
  const { model, steps, beforeStep } = run;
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
    const isDoubtful = hasTimedOut && run.isImpatient === true;
    const failure = {
      error,
      steps: steps.slice(0, begun).flatMap((step, at) => skipped.get(at)?.instead ?? step),
      shown: shown.steps,
      after: (error instanceof Violation && error.meaning.after) || context.recentExchanges(),
      isDoubtful,
    };
    failures.push(failure);
    run.onFailure?.(failure);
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
  const advise = comparing(note, holds);

  try {
    state = await begin({ check, advise, timedOut, showAs: shown.replace, skipStep, missStep });

    for (const step of steps) {
      if ((await run.isOver?.()) || model.isOver?.(state)) break;
      if (await run.isTimeUp?.()) {
        context.noteGap('time', `${shareText(model, steps.slice(begun), steps)}, for lack of time`, 'all');
        break;
      }
      await beforeStep?.(begun);
      begun += 1;
      shown.begin(step, !kinds[step.do]!.showsRequests && hasFaults(model, [step]));
      await kinds[step.do]!.perform(state, step as never);
      run.afterStep?.(begun - 1, skipped.get(begun - 1)?.why);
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
    const isReadLater = hasFaults(model, steps) && !run.isImpatient;
    if (state !== undefined && !isReadLater) await model.discard?.(state).catch(() => undefined);
  }
}

/** Says how much of a scenario was run, as in `31 of 63 steps with 8 of 11 faults`. */
function shareText(model: AnyModel, some: readonly Step[], all: readonly Step[]): string {
  const faultsIn = (steps: readonly Step[]): number =>
    steps.filter((step) => hasFaults(model, [step])).length;
  const faults = faultsIn(all) > 0 ? ` with ${faultsIn(some)} of ${faultsIn(all)} faults` : '';
  return `${some.length} of ${all.length} steps${faults}`;
}

/** The callbacks through which the context of a model reports to its run. */
interface RunObserver extends Checks, Pick<ScenarioContext, 'showAs' | 'skipStep'> {
  timedOut(): void;
  /** Says that the current step has run, but that its event has not happened. */
  missStep(why: string): void;
}

/** Builds the context through which a model sends requests, waits and checks during one run. */
function scenarioContextOf(context: CaseContext, run: RunRequest, observer: RunObserver): ScenarioContext {
  const { check, advise, timedOut, showAs, skipStep, missStep } = observer;
  const { client, topicName } = context;
  const eventually: ScenarioContext['eventually'] = async (read, isDone) => {
    const timeoutMs = timeoutsMs[run.isImpatient ? 'impatient' : 'patient'];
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
    topicName: (suffix = 't') => topicName(`${run.number}-${suffix}`),
    version: (api, wanted) => client.version(api, Math.max(wanted, client.versions(api)?.min ?? 0)),
    hasFaults: hasFaults(run.model, run.steps),
    durable: run.steps.some(isKill) ? { 'flush.messages': '1' } : {},
  };
}
