/**
 * The rows of a baseline that stand for a whole requirement or API. Users write them, and ktck never changes
 * them.
 *
 * Shape   pure functions. No such row covers a crash, and the row of an API covers no lost records
 *         and no other harm to acknowledged data.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { Explanation } from '../../judging/result.ts';
import { type FoundFailure, isOfVerdict } from './diagnoses.ts';
import { harmsData } from './known-losses.ts';

/** Whether the title of the requirement names the API. Its text may name many APIs that it is not about. */
const isAboutApi = (id: string, api: string): boolean =>
  new RegExp(`\\b${api}\\b`).test(requirements[id as RequirementId]?.title ?? '');

/** The row of the requirement, or else that of an API which its title names. */
export const wholeRowOf = (rows: readonly Explanation[], id: string): Explanation | undefined =>
  rows.find(({ requirement }) => requirement === id) ?? rows.find(({ api }) => api && isAboutApi(id, api));

/** Finds the row for a whole requirement or API that makes this failure a known one. */
export function coveringWholeRow(
  rows: readonly Explanation[] | undefined,
  failure: FoundFailure,
): Explanation | undefined {
  const { requirement, apis } = failure;
  const mayCover = (rows ?? []).filter(({ api }) => !api || !harmsData(failure));
  const ofResponses = mayCover.find(({ api }) => api && apis.every((each) => each === api));
  if (!isOfVerdict(failure)) return wholeRowOf(mayCover, requirement) ?? ofResponses;
  return failure.diagnosis.startsWith('inconclusive') ? ofResponses : undefined;
}
