/**
 * The interface of `expect` in cases. Each expectation names the requirement that it checks.
 *
 * Shape   `expect('PRD-002', body, 'responses[0].partitionResponses[0].errorCode').equals(21)`; `at` is the field path shown in reports.
 *         Comparison is deep; a bigint never equals a number. A missing value (`undefined` or NaN) fails every check
 *         but `isAbsent`; `notEquals` and `isPresent` also fail if a part of the value is missing.
 * Errors  a failed expectation is recorded and the case continues, unless `.orStop()` ends it.
 */

import type { WithClause } from '../../../spec/requirements/clauses.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Compared, Meaning } from './meaning.ts';

export type Expect<Id = RequirementId> = (
  requirement: WithClause<Id>,
  actual: unknown,
  at?: string,
  meaning?: Meaning | Compared,
) => Expectation;

export interface CaseExpect<Id = RequirementId> extends Expect<Id> {
  /** For a preparation that reports a fault and goes on. The requirement gets no verdict unless the check fails. */
  readonly undeclared: Expect;
}

export interface StoredRecord {
  readonly offset: bigint;
  readonly value: string | null;
}

/** The values of a partition by their offsets. */
export type Log = ReadonlyMap<bigint, string | null>;

export interface Expectation {
  equals(expected: unknown): Outcome;
  /** Another value of the same type, or any value if `unexpected` is null. */
  notEquals(unexpected: unknown): Outcome;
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
  /** `because` describes the expected value; reports show it. */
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
