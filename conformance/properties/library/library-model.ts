/** A model of a mechanism that is tested without a broker: its steps perform operations on a library. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext, CaseFacts } from '../../case.ts';
import type { LibraryArgs, LibraryOk, LibraryOperationName } from '../../driver/library/operations.ts';
import type { LibraryCalls } from '../../driver/library/subject.ts';
import type { Comparisons } from '../../situations/workload/comparisons.ts';
import { type Field, oneOf } from '../scenarios/fields.ts';
import type { AnyModel, Step } from '../scenarios/model.ts';

/** The play ends if `call` gets an `error`. After `unsupported` the steps are played again without `optional` parts. */
export interface LibraryStage extends Comparisons, LibraryCalls, Pick<CaseContext, 'enforces' | 'leaveOut'> {
  /** Like `call`, but returns `undefined` if the library does not offer or support it. The result of the case says so. */
  ask<Name extends LibraryOperationName>(
    operation: Name,
    args: LibraryArgs<Name>,
  ): Promise<LibraryOk<Name> | undefined>;
  offers(operation: LibraryOperationName): boolean;
  /** For `conditional` requirements: whether the library has just handled the situation that each is about. */
  occurred(situations: Partial<Record<RequirementId, boolean>>): void;
}

export interface LibraryModel<State = unknown>
  extends AnyModel<State>,
    Pick<CaseFacts, 'why' | 'checks' | 'since' | 'until'> {
  /** The library must offer all of them. */
  readonly operations: readonly LibraryOperationName[];
  /** The library must offer at least one of them. */
  readonly anyOperations?: readonly LibraryOperationName[];
  /** Their checks also hold while nothing happens, so they are met only after `stage.occurred`. A violation always counts. */
  readonly conditional: readonly RequirementId[];
  readonly optional?: OptionalParts;
  begin(stage: LibraryStage): Promise<State>;
}

/** For each part that a library may not support, what remains of a step without it. */
export type OptionalParts = Readonly<Record<string, (step: Step) => Step[]>>;

/** Numbers on both sides of these have the wrong order as text or in a narrower type. The models count with safe integers. */
export const int64Boundary: Field<number> = oneOf(1_000, 2 ** 31, 2 ** 32, 10 ** 13, 2 ** 52);
export const int32Boundary: Field<number> = oneOf(100, 2 ** 15, 2 ** 16, 10 ** 6, 2 ** 30);

/** For a model that has checked everything in its steps. */
export const noFinalChecks = async (): Promise<void> => undefined;

/** Counts round the list, so that a drawn number fits any list but an empty one. */
export const nth = <Item>(items: readonly Item[], number: number): Item | undefined =>
  items[number % items.length];

export const ascending = (ids: Iterable<number>): number[] => [...ids].sort((a, b) => a - b);

/** An error code, the requirement that demands it, and whether its condition holds. */
export type Refusal = readonly [requirement: RequirementId, errorCode: number, applies: boolean];

/** Of several errors that apply, any one is correct. Returns the requirement of the refusal, or `undefined` if none applies. */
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

/** A log is the epoch of each record. */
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
