/**
 * Plays the steps of a scenario on a subject, until an answer leaves the state of the model unknown.
 *
 * Shape   `attempt` is part of all names, so that each attempt has new topics, groups and transactional ids.
 * Units   waits count answered requests, not time, so that a busy machine gets more of it.
 */
import { isDeepStrictEqual } from 'node:util';
import { errorRow } from '../../../spec/protocol/errors.ts';
import * as code from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { hasFaults, kindsOf, type Model, type Stage, type Step } from './model.ts';

/** An answer that the model does not allow. */
export class Violation extends Error {
  override readonly name = 'Violation';
  readonly requirement: RequirementId;
  readonly actual: unknown;
  readonly expected: unknown;

  constructor(requirement: RequirementId, what: string, actual: unknown, expected: unknown) {
    super(what);
    this.requirement = requirement;
    this.actual = actual;
    this.expected = expected;
  }
}

export interface Failure {
  /** Besides a violation: the broker has closed a connection, has not answered, or has ended. */
  readonly error: Violation | CaseEnded;
  /** The steps up to the one that failed. */
  readonly steps: readonly Step[];
}

export interface Play {
  readonly model: Model;
  readonly steps: readonly Step[];
  readonly attempt: number;
  /** Waits only briefly for what a broker may do with a delay. */
  readonly isImpatient?: boolean;
  /** For `ktck compare`: goes on after a violation, and avoids races. */
  readonly isCompared?: boolean;
  /** Asked before each step; the remaining steps are left out, and the last checks are made. */
  readonly isTimeUp?: () => Promise<boolean>;
  /** Called before each step with its index, and before the last checks with the number of steps. */
  readonly beforeStep?: (index: number) => void | Promise<void>;
}

export interface Played {
  /** The requirement of each check that held. */
  readonly held: readonly RequirementId[];
  /** The first of each cause. */
  readonly failures: readonly Failure[];
  /** The steps that a failure has left unplayed, if the subject can go on. */
  readonly rest: readonly Step[];
}

/** Failures with the same cause count as the same. One that has ended a broker has none, because no attempt can follow it. */
export function causeOf({ error }: Failure): string | undefined {
  if (error instanceof Violation) return error.requirement;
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

/** A request that is refused with the wrong error has changed as little as with the right one. */
const isOtherRefusal = ({ message, actual, expected }: Violation): boolean =>
  message.startsWith('the error code') &&
  [actual, expected].every(
    (each) => typeof each === 'number' && errorRow(each) && !noRefusals.includes(each),
  );

export const comparing =
  (violated: (violation: Violation) => void, holds?: (requirement: RequirementId) => void): Stage['check'] =>
  (requirement, what, actual, expected) => {
    if (isDeepStrictEqual(actual, expected)) holds?.(requirement);
    else violated(new Violation(requirement, what, actual, expected));
  };

const timeoutsMs = { patient: 60_000, impatient: 4_000 };

const isFailure = (error: unknown): error is Failure['error'] =>
  error instanceof Violation ||
  (error instanceof CaseEnded && (error.ending.kind === 'unexpected' || error.ending.kind === 'gone'));

export async function playSteps(context: CaseContext, play: Play): Promise<Played> {
  const { model, steps, beforeStep } = play;
  const kinds = kindsOf(model);
  const held: RequirementId[] = [];
  let begun = 0;
  const failures: Failure[] = [];
  let state: unknown;
  const note = (error: Failure['error']): void => {
    const failure = { error, steps: steps.slice(0, begun) };
    if (!failures.some((each) => causeOf(each) === causeOf(failure))) failures.push(failure);
  };
  const stage = stageOf(context, play, held, note);
  try {
    state = await model.begin(stage);
    for (const step of steps) {
      if (await play.isTimeUp?.()) break;
      await beforeStep?.(begun);
      begun += 1;
      await kinds[step.do]!.perform(state, step as never);
    }
    await beforeStep?.(begun);
    await model.end(state);
    return { held, failures, rest: [] };
  } catch (error) {
    if (!isFailure(error)) throw error;
    // The failure stands even if a broker does not come back.
    if (state !== undefined) await model.restore?.(state).catch(() => undefined);
    note(error);
    const goesOn = begun > 0 && (error instanceof Violation || causeOf({ error, steps }) === 'closed');
    return { held, failures, rest: goesOn ? steps.slice(begun) : [] };
  }
}

function stageOf(
  context: CaseContext,
  play: Play,
  held: RequirementId[],
  note: (violation: Violation) => void,
): Stage {
  const { client, topicName } = context;
  const holds = (requirement: RequirementId): void => void held.push(requirement);
  const check = comparing((violation) => {
    if (!play.isCompared && !isOtherRefusal(violation)) throw violation;
    note(violation);
  }, holds);
  const eventually: Stage['eventually'] = async (read, isDone) =>
    await client.within(timeoutsMs[play.isImpatient ? 'impatient' : 'patient'], read, isDone);
  return {
    ...context,
    check,
    advise: comparing(note, holds),
    eventually,
    async reaches(requirement, what, read, expected) {
      check(requirement, what, await eventually(read, (now) => isDeepStrictEqual(now, expected)), expected);
    },
    topicName: (suffix = 't') => topicName(`${play.attempt}-${suffix}`),
    version: (api, wanted) => client.version(api, Math.max(wanted, client.versions(api)?.min ?? 0)),
    avoidsRaces: play.isCompared ?? false,
    hasFaults: hasFaults(play.model, play.steps),
    durable: hasFaults(play.model, play.steps) ? { 'flush.messages': '1' } : {},
  };
}
