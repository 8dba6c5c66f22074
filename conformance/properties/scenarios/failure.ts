/**
 * What can go wrong in a scenario, and which failures have the same cause. Shrinking must keep the cause, or
 * it would turn a lost record into a wrong error code.
 */
import { isDeepStrictEqual } from 'node:util';
import { errorRow } from '../../../spec/protocol/errors.ts';
import * as code from '../../../spec/protocol/generated/error-codes.ts';
import { splitClause, type WithClause } from '../../../spec/requirements/clauses.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { consequenceOf, isAboutData } from '../../driver/checks/consequences.ts';
import { type Difference, differenceOf } from '../../driver/checks/difference.ts';
import { type Consequence, type Meaning, meaningOf } from '../../driver/checks/meaning.ts';
import type { RecentExchanges } from '../../driver/client/transcript.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Check } from '../../faults/workload/context.ts';
import type { Step } from './model.ts';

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
  /** A violation, or else the broker has closed a connection, has not answered, or has ended. */
  readonly error: Violation | CaseEnded;
  /** The steps up to the one that failed, without those that were skipped. */
  readonly steps: readonly Step[];
  /** The same steps as a report shows them, with only what has run. */
  readonly shown: readonly Step[];
  /** The requests before the failure. */
  readonly after: RecentExchanges;
  /** A wait with a shortened timeout, as in shrinking, had expired, so the broker may only have been slow. */
  readonly isDoubtful: boolean;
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

/** The error codes after which a request may have had an effect, or its client must take another step. */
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
export const isOtherRefusal = ({ difference, actual, expected }: Violation): boolean =>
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

/** Whether an error is the subject's failure: a violation, an unexpected response or a crash. */
export const isFailure = (error: unknown): error is Failure['error'] =>
  error instanceof Violation ||
  (error instanceof CaseEnded && (error.ending.kind === 'unexpected' || error.ending.kind === 'gone'));
