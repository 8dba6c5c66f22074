/** Finds the requirements and cases that a user means by the id of a requirement or by the name of an API. */
import type { CaseOutline } from '../../conformance/case.ts';
import { plannedMs, recordedDurations } from '../../conformance/runner/durations.ts';
import { type ApiRow, apis } from '../../spec/protocol/api-keys.ts';
import { type RequirementId, requirementIds, requirements } from '../../spec/requirements/index.ts';

/** Finds an API by its name, in any letter case. */
export const apiNamed = (word: string): ApiRow | undefined =>
  apis.find(({ name }) => name.toLowerCase() === word.toLowerCase());

/**
 * Returns the requirement with this id, or for an API the requirements of brokers whose title or text names
 * it.
 */
export function requirementsNamed(word: string): RequirementId[] {
  const api = apiNamed(word);
  if (api === undefined) return requirementIds.filter((id) => id === word.toUpperCase());
  const name = new RegExp(`\\b${api.name}\\b`);
  return requirementIds.filter((id) => {
    const { title, text, profile, status } = requirements[id];
    return profile !== 'client' && !status && name.test(`${title} ${text}`);
  });
}

/** Rates how much a case needs of a broker. */
const demandsOf = ({ needs = [], apis: used = {}, config, controllers, isDrawn }: CaseOutline): number =>
  needs.length + Object.keys(used).length + 5 * [config, controllers, isDrawn].filter(Boolean).length;

/**
 * Lists the cases that check one of the requirements: first those that need least of a broker, then the
 * quickest.
 */
export const simplestCases = (suite: readonly CaseOutline[], ids: readonly string[]): CaseOutline[] =>
  suite
    .filter(({ checks }) => checks.some((id) => ids.includes(id)))
    .sort(
      (a, b) =>
        demandsOf(a) - demandsOf(b) || plannedMs(a, recordedDurations) - plannedMs(b, recordedDurations),
    );
