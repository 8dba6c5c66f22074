/** Finds the published results that are older than their cases, so that the pages can mark them. */
import { parseCaseLine } from './case-line.ts';
import type { CaseEntry, Product, StaleResults } from './model.ts';

/** Follows a result that is older than one of its cases. */
export const staleMark = '†';

/** Whether a requirement in this state has a result that can become stale. */
export const hasResult = (state: string): boolean => state !== 'not-selected' && state !== 'excluded';

/**
 * Returns the cases that have not run on the product in today's form, and the requirements that they check or
 * have checked.
 */
export function staleResults(
  { verdicts }: Product,
  cases: readonly Pick<CaseEntry, 'id' | 'checks'>[],
  digests: ReadonlyMap<string, string>,
): StaleResults {
  const measured = new Map(
    Object.entries(verdicts.cases ?? {}).map(([id, line]) => [id, parseCaseLine(line)]),
  );
  const ids = new Set([...digests.keys(), ...measured.keys()]);
  const stale = new Set([...ids].filter((id) => measured.get(id)?.digest !== digests.get(id)));

  const checkedToday = cases.filter(({ id }) => stale.has(id)).flatMap(({ checks }) => checks);
  const checkedThen = [...stale].flatMap((id) => Object.keys(measured.get(id)?.states ?? {}));
  return { cases: stale, requirements: new Set([...checkedToday, ...checkedThen]) };
}
