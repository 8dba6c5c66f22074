/**
 * The ways in which a case can end early. The runner turns each into a verdict.
 *
 * Shape   `CaseEnded` holds an `Ending`; `OperationFailed` holds the error that an adapter returned.
 * Errors  any other exception from a case is reported as `kit-fault`.
 */
import type { RequirementId } from '../../spec/requirements/index.ts';
import type { OperationError } from './operations.ts';

/** Why a case could not test the subject. Only `evidence` and `subject-gone` affect the exit code (`claimedNotExercised`). */
export type UntestableCause = 'capability' | 'permission' | 'declined' | 'evidence' | 'subject-gone';

export type Ending =
  /** An expectation with `.orStop()` failed; its check is already recorded. */
  | { readonly kind: 'stopped' }
  /** The subject closed the connection, did not answer, or sent an invalid response, where the case expected a response. */
  | {
      readonly kind: 'unexpected';
      readonly diagnosis: string;
      readonly message: string;
      readonly at?: string;
      /** The requirement that this violates; by default the first one that the case has not checked yet. */
      readonly requirement?: RequirementId;
    }
  | {
      readonly kind: 'untestable';
      readonly cause: UntestableCause;
      readonly reason: string;
      readonly refusedTopic?: string;
    }
  | { readonly kind: 'inapplicable'; readonly reason: string }
  /** `refusedTopic`: the subject did not create this topic, and any empty topic with one partition would do. */
  | { readonly kind: 'inconclusive'; readonly reason: string; readonly refusedTopic?: string }
  /** A broker is not running, or does not answer on new connections either. `node` is absent where it failed to start. */
  | {
      readonly kind: 'gone';
      readonly how: 'crash' | 'timeout';
      readonly message: string;
      readonly node?: number;
    };

/** Thrown through a case, caught only by the runner. */
export class CaseEnded extends Error {
  override readonly name = 'CaseEnded';
  readonly ending: Ending;

  constructor(ending: Ending) {
    super(
      'reason' in ending
        ? ending.reason
        : 'message' in ending
          ? ending.message
          : 'an expectation ended the case',
    );
    this.ending = ending;
  }
}

/** An adapter returned `error` for an operation. */
export class OperationFailed extends Error {
  override readonly name = 'OperationFailed';
  readonly operation: string;
  readonly error: OperationError;

  constructor(operation: string, error: OperationError) {
    super(`${operation}: ${error.message}`);
    this.operation = operation;
    this.error = error;
  }
}

/** Ends the case because the subject behaved in a way that the case does not handle. */
export function unexpected(diagnosis: string, message: string): never {
  throw new CaseEnded({ kind: 'unexpected', diagnosis, message });
}

/** Ends the case because the subject lacks something that it needs. */
export function untestable(cause: UntestableCause, reason: string): never {
  throw new CaseEnded({ kind: 'untestable', cause, reason });
}
