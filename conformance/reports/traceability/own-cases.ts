/**
 * Separates the cases that were written for a requirement from those that check it along with many others.
 */
import type { Mutant } from '../../mutants/source/format.ts';

/** `own` are those that kill one of its mutants. In both lists, cases with fewer requirements come first. */
export function casesOfRequirement<Case extends { readonly id: string; readonly checks: readonly string[] }>(
  id: string,
  cases: readonly Case[],
  mutants: readonly Mutant[],
): Record<'own' | 'others', Case[]> {
  const killers = mutants
    .filter(({ requirement }) => requirement === id)
    .map(({ killedBy }) => killedBy.split('[')[0]);
  const all = cases
    .filter(({ checks }) => checks.includes(id))
    .sort((a, b) => a.checks.length - b.checks.length);
  return {
    own: all.filter((each) => killers.includes(each.id)),
    others: all.filter((each) => !killers.includes(each.id)),
  };
}
