/** The account of a result, and its frames' node and time, as text for every format. */
import type { Attempt, Evidence } from '../judging/result.ts';
import { type Account, accountText, secondsText } from '../judging/timeline/account.ts';
import { harmless } from '../wire/harmless.ts';

/** Finds the events that led to a failure of this requirement, or without one to the worst failure. */
export const accountOf = (
  { evidence }: Pick<Attempt, 'evidence'>,
  requirement?: string,
  symptom?: string,
): Account | undefined =>
  evidence
    .flatMap(({ account }) => account ?? [])
    .filter((each) => symptom === undefined || each.symptom === symptom)
    .find(({ reqs }) => requirement === undefined || reqs.includes(requirement));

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
