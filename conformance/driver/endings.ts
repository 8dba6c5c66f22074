/**
 * A case can end early: the broker closes the connection, lacks a feature, or has crashed. The helper that
 * notices this throws `CaseEnded` with an `Ending` that says why, and the runner turns that into a verdict.
 *
 * Shape   `CaseEnded` holds an `Ending`; `OperationFailed` holds the error that an adapter returned.
 * Errors  any other exception from a case is reported as `kit-fault`.
 */
import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Tree } from '../wire/tree.ts';
import { WireError } from '../wire/wire-error.ts';
import type { Excuse, Meaning } from './checks/meaning.ts';
import type { OperationError } from './subject/operations.ts';

/**
 * Why a case ended early, by the kind of its ending: the subject (the broker under test) has answered wrongly
 * (`unexpected`), lacks something that the case needs (`untestable`), or has stopped serving (`gone`), or the
 * test could not be decided (`inconclusive`). Reports and baselines store these codes.
 */
export const endingCauses = {
  unexpected: [
    'no-answer',
    'closed',
    'timed-out',
    'unasked-answer',
    'wrong-correlation',
    'bad-frame',
    'undecodable',
    'undecodable-records',
    'unknown-tags',
    'hidden-address',
    'missing-partition',
    'missing-entry',
    'missing',
    'fetch-error',
    'no-progress',
    'not-acknowledged',
    'not-created',
    // A new topic has had no leader that serves it, for the whole time of a recovery.
    'not-served',
    'not-deleted',
    'no-new-leader',
    'no-leader',
    'only-leaders',
    'no-session',
    'zookeeper',
    'error-answer',
    // A fast-check property in a user's case failed.
    'counterexample',
  ],
  untestable: [
    'capability',
    'permission',
    'policy',
    'setting',
    'topic-limit',
    'declined',
    'throttled',
    'evidence',
    'too-little-evidence',
    'subject-gone',
  ],
  inconclusive: [
    'no-topic',
    // A request of the preparation got an error.
    'refused',
    // A state that the case needs did not come about.
    'not-reached',
    'not-started',
    'time-limit',
    'unusable-answers',
    // The runner ended the case, or another case ended the subject.
    'dismissed',
    'neighbour',
    // It failed beside other cases and passed alone, or missed a deadline only once.
    'not-repeated',
    // A leader has moved without a fault of the case, or a node that the case did not touch was late.
    'leader-moved',
    'stalled',
    // Data that was acknowledged could not be read back.
    'not-read',
    // A full disk or a blocked runner explains its failure, or a connection took too long.
    'machine',
  ],
  gone: ['node-gone', 'stopped-serving'],
} as const;

export type Cause<Kind extends keyof typeof endingCauses = keyof typeof endingCauses> =
  (typeof endingCauses)[Kind][number];
export type UntestableCause = Cause<'untestable'>;

export type Ending =
  /** An expectation with `.orStop()` failed; its check is already recorded. */
  | { readonly kind: 'stopped'; readonly requirement?: RequirementId }
  /**
   * The subject closed the connection, did not answer, or sent an invalid response, where the case expected a
   * response.
   */
  | ({
      readonly kind: 'unexpected';
      readonly diagnosis: Cause<'unexpected'>;
      readonly message: string;
      /**
       * The requirement that this violates; by default `requirementOf` in judging/diagnosis/checks.ts
       * decides.
       */
      readonly requirement?: RequirementId;
      /** See `invalidRequest`. */
      readonly invalid?: { readonly requirement: RequirementId; readonly api: string };
      readonly excusedBy?: Excuse;
      /** Fetch has returned a part of the log, so it works, and the rest is missing data. */
      readonly isPartialRead?: boolean;
      /** The promised state that did not come. */
      readonly awaited?: string;
      /** The promised state has stayed absent although all nodes answered promptly (stall-rule.ts). */
      readonly isStall?: true;
      /** As for an inconclusive ending. */
      readonly refusedTopic?: string;
      /** The number of checks that the case had made until then, if only one of its examples has ended. */
      readonly checksBefore?: number;
    } & Pick<Meaning, 'consequence' | 'after'>)
  | {
      readonly kind: 'untestable';
      readonly cause: UntestableCause;
      readonly reason: string;
      readonly refusedTopic?: string;
    }
  /** `lacks`: the APIs or versions that the subject would have to advertise, for example `Fetch v4`. */
  | { readonly kind: 'inapplicable'; readonly reason: string; readonly lacks?: readonly string[] }
  /**
   * `refusedTopic`: the subject did not create this topic, and any empty topic with one partition would do.
   */
  | {
      readonly kind: 'inconclusive';
      readonly cause: Cause<'inconclusive'>;
      readonly reason: string;
      readonly refusedTopic?: string;
    }
  /**
   * A broker is not running, or does not answer on new connections either. `node` is absent where it failed
   * to start.
   */
  | {
      readonly kind: 'gone';
      readonly how: 'crash' | 'timeout';
      /** By default `node-gone`. */
      readonly cause?: Cause<'gone'>;
      readonly message: string;
      readonly node?: number;
      /** The request that the cluster no longer answers, if it still answers Metadata. */
      readonly stalledAt?: readonly [api: string, version: number, body: Tree];
      /** How its process ended, as the adapter says. */
      readonly exit?: string | undefined;
    };

export type Unexpected = Extract<Ending, { kind: 'unexpected' }>;

/** The case has already failed after a timeout, and does not wait in full again. */
export const cutShort: Ending = { kind: 'stopped' };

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
export function unexpected(
  diagnosis: Cause<'unexpected'>,
  message: string,
  consequence?: Meaning['consequence'],
): never {
  throw new CaseEnded({ kind: 'unexpected', diagnosis, message, ...(consequence && { consequence }) });
}

/**
 * Awaits the response to a request that no correct client sends. If it is missing or unreadable, this
 * requirement fails instead of the general rule that a valid request gets a response (PIPE-011). Requests of
 * other APIs, such as the search for a leader, still count as valid.
 */
export async function invalidRequest<Result>(
  requirement: RequirementId,
  api: string,
  response: Promise<Result>,
): Promise<Result> {
  try {
    return await response;
  } catch (error) {
    if (!(error instanceof CaseEnded) || error.ending.kind !== 'unexpected') throw error;
    throw new CaseEnded({ ...error.ending, invalid: { requirement, api } });
  }
}

/** The ending that an exception stands for, unless it is an error of the case or of the adapter. */
export function endingOf(error: unknown): Ending | undefined {
  if (error instanceof CaseEnded) return error.ending;
  // An error with a byte offset comes from decoding the subject's bytes; one without comes from encoding in
  // the case.
  if (!(error instanceof WireError) || error.offset < 0) return undefined;
  const message = `bytes from the subject cannot be decoded: ${error.message}`;
  return { kind: 'unexpected', diagnosis: 'undecodable', message };
}

/** Whether the error is a `CaseEnded` with this cause. */
export const hasCause = (error: unknown, cause: Cause): boolean =>
  error instanceof CaseEnded && 'cause' in error.ending && error.ending.cause === cause;

/** Ends the case without a verdict, because the subject has sent more than ktck reads. */
export function beyondLimit(reason: string): never {
  throw new CaseEnded({ kind: 'inconclusive', cause: 'unusable-answers', reason });
}

/** Ends the case because the subject lacks something that it needs. */
export function untestable(cause: UntestableCause, reason: string): never {
  throw new CaseEnded({ kind: 'untestable', cause, reason });
}

/**
 * Ends the case because the subject does not offer what it tests. Unlike after `untestable`, its other
 * parameters can meet its requirements.
 */
export function inapplicable(reason: string): never {
  throw new CaseEnded({ kind: 'inapplicable', reason });
}

/** A line that says why a process ended, as common languages print it. */
export const causeOfExit = /^(panic|fatal)|\b(ERROR|FATAL)\b|panicked at/;
