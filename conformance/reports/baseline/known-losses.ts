/**
 * Decides whether a row of a baseline covers harm to acknowledged data: the baseline must have recorded its
 * kind (judging/acknowledged/loss-kinds.ts).
 *
 * Shape   pure functions. A row without a recorded kind, as earlier releases wrote them, covers every kind.
 */
import { featureOf } from '../../../spec/features/index.ts';
import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { noticedKindOf } from '../../judging/acknowledged/loss-kinds.ts';
import { attemptsOf, failedChecks } from '../../judging/attempts.ts';
import type { CaseResult } from '../../judging/result.ts';
import type { Conditions } from '../../judging/verdict/comparison.ts';
import type { FoundFailure } from './diagnoses.ts';

/** The part of a baseline that has the kinds of each test. */
interface Recorded {
  readonly conditions?: Readonly<Record<string, Conditions>>;
}

/** Whether the requirement is one of those about acknowledged data. */
export const isOfData = (requirement: string): boolean => ofAcknowledgedData.some((id) => id === requirement);

/** Whether records are lost, or the failure violates one of the requirements about acknowledged data. */
export const harmsData = ({ requirement, checks }: FoundFailure): boolean =>
  isOfData(requirement) || Object.values(checks).includes('lost');

/** Returns the kinds of harm in all attempts of the result, or only those that violate one requirement. */
export function lossKindsIn(result: CaseResult, requirement?: string): string[] {
  const checks = attemptsOf(result)
    .flatMap(failedChecks)
    .filter(({ req }) => requirement === undefined || req === requirement);
  return [...new Set(checks.flatMap(({ lossKind }) => lossKind ?? []))].sort();
}

/** Returns the kinds of a failure. A loss that a case has noticed itself has all kinds of its result. */
export const lossKindsOf = (failure: FoundFailure, result: CaseResult): string[] =>
  harmsData(failure)
    ? lossKindsIn(result, isOfData(failure.requirement) ? failure.requirement : undefined)
    : [];

/** Returns the kinds of the losses that only checks of the case have noticed, or those of one requirement. */
export function noticedKindsIn(result: CaseResult, requirement?: string): string[] {
  const kinds = failedChecks(result)
    .filter(({ req, consequence }) => consequence === 'lost' && !isOfData(req))
    .filter(({ req }) => requirement === undefined || req === requirement)
    .map(({ req, isAfterFault }) =>
      noticedKindOf(featureOf(req)?.id ?? req, isAfterFault ? (result.faults ?? []) : []),
    );
  return [...new Set(kinds)].sort();
}

/**
 * Whether the result shows harm to records, and the baseline has each of its kinds. A race that harms records
 * hits now one test, and now another.
 */
export function hasOnlyListedKinds(baseline: Recorded, result: CaseResult): boolean {
  const recorded = Object.values(baseline.conditions ?? {}).flatMap(
    ({ noticedLosses = [] }) => noticedLosses,
  );
  const [noticed, checked] = [noticedKindsIn(result), lossKindsIn(result)];
  const isListed =
    noticed.every((kind) => recorded.includes(kind)) && unrecordedAmong(baseline, checked).length === 0;
  return isListed && noticed.length + checked.length > 0;
}

/** Whether the failure harms acknowledged data, and the baseline has recorded each of its kinds. */
export function hasKnownKinds(baseline: Recorded, failure: FoundFailure, result: CaseResult): boolean {
  const kinds = lossKindsOf(failure, result);
  return kinds.length > 0 && unrecordedAmong(baseline, kinds).length === 0;
}

/** Returns those of the kinds that the baseline has recorded for none of its tests. */
export function unrecordedAmong({ conditions = {} }: Recorded, kinds: readonly string[]): string[] {
  const recorded = Object.values(conditions).flatMap(({ losses = [] }) => losses);
  return kinds.filter((kind) => !recorded.includes(kind));
}

/** Whether the baseline has no kind for any test of the row, so that the row covers every kind. */
export const coversEveryKind = (
  { conditions }: Recorded,
  { cases }: { readonly cases: readonly string[] },
): boolean => cases.every((name) => conditions?.[name]?.losses === undefined);
