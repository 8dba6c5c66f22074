/**
 * The form of a model for a *library*: code that implements one part of a broker, such as a log or an
 * election, and is tested without a broker. Its steps call the library's operations in place of sending
 * requests.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseFacts } from '../../case.ts';
import type { LibraryArgs, LibraryOk, LibraryOperationName } from '../../driver/library/operations.ts';
import type { LibraryCalls } from '../../driver/library/subject.ts';
import type { Comparisons } from '../../faults/workload/comparisons.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { between, type Field, oneOf } from '../scenarios/fields.ts';
import {
  type AnyModel,
  type ScenarioContext,
  type Step,
  type StepKind,
  stepKind,
} from '../scenarios/model.ts';

/**
 * What the steps of a model use to call the library and check its answers. Sets in an answer, such as the
 * ISR, are sorted. The run ends if `call` gets an `error`. After `unsupported` the steps are run again
 * without `optional` parts.
 */
export interface LibraryScenarioContext
  extends Comparisons,
    LibraryCalls,
    Pick<ScenarioContext, 'enforces' | 'noteGap' | 'skipStep'> {
  /**
   * Like `call`, but returns `undefined` if the library does not offer or support it. The result of the case
   * says so.
   */
  ask<Name extends LibraryOperationName>(
    operation: Name,
    args: LibraryArgs<Name>,
  ): Promise<LibraryOk<Name> | undefined>;
  offers(operation: LibraryOperationName): boolean;
  /** Tells the run which `conditional` requirements the library has just exercised. */
  occurred(conditions: Partial<Record<RequirementId, boolean>>): void;
  /**
   * Shifts the offsets, epochs and ids in later requests near this magnitude. The model keeps its own small
   * numbers.
   */
  renumber(target: { readonly near: Magnitude; readonly place: number }): void;
  /**
   * Returns a new directory whose log has only this batch, if the library can open one. This may close the
   * open log.
   */
  directoryWith(batch: ParsedBatch): Promise<string | undefined>;
}

export interface LibraryModel<State = unknown>
  extends AnyModel<State>,
    Pick<CaseFacts, 'why' | 'checks' | 'since' | 'until'> {
  /** The operations that the library must offer. */
  readonly operations: readonly LibraryOperationName[];
  /** The operations of which the library must offer at least one. */
  readonly anyOperations?: readonly LibraryOperationName[];
  /**
   * The requirements whose checks also hold while nothing happens, so they are met only after
   * `context.occurred`. A violation always counts.
   */
  readonly conditional: readonly RequirementId[];
  /** A failure lists its steps, because the last request has the state of only one of several nodes. */
  readonly showsSteps?: boolean;
  readonly optional?: OptionalParts;
  begin(context: LibraryScenarioContext): Promise<State>;
}

/** For each part that a library may not support, what remains of a step without it. */
export type OptionalParts = Readonly<Record<string, (step: Step) => Step[]>>;

/**
 * The *boundaries*, for each integer type. Numbers on both sides of one have the wrong order in a narrower
 * signed type, an unsigned one, as text, or as floating-point numbers.
 */
export const magnitudes = {
  '2^31': { int64: 2n ** 31n, int32: 2n ** 15n, int16: 2n ** 7n },
  '2^32': { int64: 2n ** 32n, int32: 2n ** 16n, int16: 2n ** 8n },
  '10^13': { int64: 10n ** 13n, int32: 10n ** 6n, int16: 10n ** 4n },
  '2^62': { int64: 2n ** 62n, int32: 2n ** 30n, int16: 2n ** 14n },
} as const;
export type Magnitude = keyof typeof magnitudes;
export const magnitude: Field<Magnitude> = oneOf(...(Object.keys(magnitudes) as Magnitude[]));

/** Defines the step that moves the numbers of later operations near another magnitude. */
export const renumbering = <State extends { readonly context: LibraryScenarioContext }>(
  count: number,
): StepKind<State> =>
  stepKind(count, { near: magnitude, place: between(0, 5) }, async ({ context }, to) => context.renumber(to));

/** For the model's own numbers, which are safe integers. Small and large ones then meet in one request. */
export const int64Boundary: Field<number> = oneOf(1_000, 2 ** 31, 2 ** 32, 10 ** 13, 2 ** 52);
export const int32Boundary: Field<number> = oneOf(100, 2 ** 15, 2 ** 16, 10 ** 6, 2 ** 30);

/** Does nothing, for a model that has checked everything in its steps. */
export const noFinalChecks = async (): Promise<void> => undefined;

/** An error code, the requirement that demands it, and whether its condition holds. */
export type Refusal = readonly [requirement: RequirementId, errorCode: number, applies: boolean];

/**
 * Checks the error code if a reason for a refusal applies, and returns the requirement of that reason. Of
 * several errors that apply, any one is correct.
 */
export function expectRefusal(
  { check }: Comparisons,
  what: string,
  errorCode: number,
  refusals: readonly Refusal[],
): RequirementId | undefined {
  const applying = refusals.filter(([, , applies]) => applies);
  const refusal = applying.find(([, code]) => code === errorCode) ?? applying[0];
  if (refusal) check.errorCode(refusal[0], what, errorCode, refusal[1]);
  return refusal?.[0];
}

/** Checks that a leader's log begins with the committed records. A log is the epoch of each record. */
export function expectCommitted(
  { check }: Comparisons,
  id: RequirementId,
  leader: string,
  log: readonly number[],
  committed: readonly number[],
): void {
  const what = `the epochs of the committed records at ${leader}`;
  if (committed.length > 0) check(id, what, log.slice(0, committed.length), committed, 'lost-records');
}

/** The first error that applies, or 0. */
export const firstError = (refusals: readonly Refusal[]): number =>
  refusals.find(([, , applies]) => applies)?.[1] ?? 0;
