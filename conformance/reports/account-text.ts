/** Finds the account of a failure, which lists the events that led to it, and returns its lines. */
import type { Consequence } from '../driver/checks/meaning.ts';
import type { Attempt, CaseResult, Evidence } from '../judging/result.ts';
import { type Account, accountText, harmKeyOf, secondsText } from '../judging/timeline/account.ts';
import { harmless } from '../wire/harmless.ts';

const accountsIn = ({ evidence }: Pick<Attempt, 'evidence'>, requirement?: string): Account[] =>
  evidence
    .flatMap(({ account }) => account ?? [])
    .filter(({ reqs }) => requirement === undefined || reqs.includes(requirement));

/**
 * Finds the events that led to a failure of this requirement, or without one to the worst failure. A failure
 * with a symptom may come from another attempt. Reports of earlier releases name fewer symptoms. Of several
 * accounts of the requirement, it prefers that of this consequence.
 */
export function accountOf(
  result: Pick<CaseResult, 'evidence' | 'otherAttempts'>,
  requirement?: string,
  symptom?: string,
  consequence?: Consequence,
): Account | undefined {
  const own = accountsIn(result, requirement);
  if (requirement === undefined) return own[0];

  const harm = consequence && harmKeyOf(requirement, consequence);
  const withoutSymptom = own.filter((each) => each.symptom === undefined);
  const general = withoutSymptom.find(({ harms }) => harm && harms?.includes(harm)) ?? withoutSymptom[0];
  if (symptom === undefined) return general ?? own[0];
  const others = (result.otherAttempts ?? []).flatMap((each) => accountsIn(each, requirement));
  return [...own, ...others].find((each) => each.symptom === symptom) ?? general;
}

/** Returns the events that led to a failure, as lines that are safe to print. */
export function accountLines(...wanted: Parameters<typeof accountOf>): string[] {
  const found = accountOf(...wanted);
  return found ? accountText(found).map(harmless) : [];
}

/** Returns the heading of a frame, such as `0.412 s ← node 2: ProduceResponse v9 on connection 8`. */
export function frameTitle({
  direction,
  label = 'frame',
  node,
  atMs,
}: Pick<Evidence, 'direction' | 'label' | 'node' | 'atMs'>): string {
  const time = atMs === undefined ? '' : `${secondsText(atMs, 3)} `;
  const arrow = direction === undefined ? '' : direction === 'sent' ? '→ ' : '← ';
  return `${time}${arrow}${node === undefined ? '' : `node ${node}: `}${label}`;
}
