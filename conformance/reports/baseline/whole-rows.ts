/**
 * The rows of a baseline that stand for a whole requirement or API. Users write them, and ktck never changes them.
 *
 * Shape   pure functions. No such row covers a crash, and the row of an API covers no lost records.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { Explanation } from '../../runner/result.ts';
import { type FoundFailure, isOfVerdict } from './diagnoses.ts';

/** Whether the title or the text of a requirement of brokers names the API. */
export function namesApi(id: string, api: string): boolean {
  const { title, text, profile } = requirements[id as RequirementId] ?? {};
  return profile !== 'client' && new RegExp(`\\b${api}\\b`).test(`${title} ${text}`);
}

/** The row of the requirement, or else that of an API which it names. */
export const wholeRowOf = (rows: readonly Explanation[], id: string): Explanation | undefined =>
  rows.find(({ requirement }) => requirement === id) ?? rows.find(({ api }) => api && namesApi(id, api));

export function coveringWholeRow(
  rows: readonly Explanation[] | undefined,
  failure: FoundFailure,
): Explanation | undefined {
  const { requirement, apis, checks } = failure;
  const mayCover = (rows ?? []).filter(({ api }) => !api || !Object.values(checks).includes('lost'));
  const ofResponses = mayCover.find(({ api }) => api && apis.every((each) => each === api));
  if (!isOfVerdict(failure)) return wholeRowOf(mayCover, requirement) ?? ofResponses;
  return failure.formerDiagnosis === 'inconclusive' ? ofResponses : undefined;
}
