/**
 * The interface of `expect` in cases. Each expectation names the requirement that it checks.
 *
 * Shape   `expect('PRD-002', body, 'responses[0].partitionResponses[0].errorCode').equals(21)`; `at` is the
 *         field path shown in reports. Comparison is deep; a bigint never equals a number. A missing value
 *         (`undefined` or NaN) fails every check but `isAbsent`; `notEquals` and `isPresent` also fail if a
 *         part of the value is missing.
 * Errors  a failed expectation is recorded and the case continues, unless `.orStop()` ends it.
 */

import type { WithClause } from '../../../spec/requirements/clauses.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Compared, Meaning } from './meaning.ts';

/** Begins a check of `actual` under a requirement. A matcher of the result records the check. */
export type Expect<Id = RequirementId> = (
  requirement: WithClause<Id>,
  actual: unknown,
  at?: string,
  meaning?: Meaning | Compared,
) => Expectation;

export interface CaseExpect<Id = RequirementId> extends Expect<Id> {
  /**
   * Checks a requirement that the case has not declared, in a preparation that reports a violation and goes
   * on. The requirement gets no verdict unless the check fails.
   */
  readonly undeclared: Expect;
}

export interface StoredRecord {
  readonly offset: bigint;
  readonly value: string | null;
}

/** The values of a partition by their offsets. */
export type Log = ReadonlyMap<bigint, string | null>;

/** The matchers for one actual value. Each records a check, and the case goes on after a failure. */
export interface Expectation {
  equals(expected: unknown): Outcome;
  /** Passes for another value of the same type, or for any other value if `unexpected` is null. */
  notEquals(unexpected: unknown): Outcome;
  /** Passes unless the value, or a part of it, is `undefined` or NaN. */
  isPresent(): Outcome;
  isAbsent(): Outcome;
  /** One of the values. `ambiguity` is the entry in `spec/ambiguities/` that permits more than one. */
  oneOf(expected: readonly unknown[], ambiguity?: string): Outcome;
  /** The error code with this name, for example `UNKNOWN_TOPIC_OR_PARTITION`. */
  isError(name: string): Outcome;
  isOneOfErrors(names: readonly string[], ambiguity?: string): Outcome;
  /** The value is a `Log` that has each of these records at its offset. */
  containsRecords(records: readonly StoredRecord[]): Outcome;
  atLeast(bound: number | bigint): Outcome;
  atMost(bound: number | bigint): Outcome;
  /** Passes if the predicate accepts the value. `because` describes the expected value in reports. */
  holds(predicate: (actual: never) => boolean, because: string): Outcome;
  /** The reply is a closed connection. */
  isClosed(): Outcome;
  /** The reply is a response. */
  isAnswer(): Outcome;
}

export interface Outcome {
  readonly passed: boolean;
  /** Ends the case if the expectation failed, because later steps depend on it. */
  orStop(): void;
}
