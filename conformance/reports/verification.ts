/**
 * Checks the entries of a report again: which of them fit into a time, and what a new run says about each.
 *
 * Shape   pure functions. An entry is fixed only if its check ran again and held.
 */

import { checkName } from '../runner/check-names.ts';
import { grouped } from '../runner/grouped.ts';
import { isGone } from '../runner/judging/attempts.ts';
import { caseName } from '../runner/judging/case-result.ts';
import { isViolation } from '../runner/judging/checks.ts';
import { replacedCases } from '../runner/replaced-cases.ts';
import type { CaseResult, CheckResult, ClientCell } from '../runner/result.ts';
import { failedChecksOf, progressOf, progressText } from './baseline/named-checks.ts';
import { type Failure, failuresOf, failuresOfCell } from './failures.ts';
import type { Findable, Finding } from './findings.ts';
import { holdsAgain } from './fixed-and-new.ts';

export interface Verification {
  readonly state: 'fixed' | 'not fixed' | 'undecided';
  readonly detail: string;
  readonly account?: Failure['account'];
}

export const nameOf = ({ caseId, axes }: CaseResult): string => caseName(caseId, axes);

/** Such cases run beside the longer ones. */
const negligibleMs = 1_000;

const usualBudgetMs = 60_000;

/** The first entry always fits: it matters most, and a case that waited for a timeout is quick after the fix. */
export function defaultBudgetMs([first]: readonly Finding[]): number {
  const firstMs = first?.sample?.result.durationMs ?? 0;
  return usualBudgetMs + (firstMs > usualBudgetMs ? firstMs : 0);
}

/** The entries whose cases take at most this time together; the first entries are preferred. */
export function entriesWithin<Entry extends Finding>(findings: readonly Entry[], budgetMs: number): Entry[] {
  const taken = new Set<CaseResult>();
  let leftMs = budgetMs;
  return findings.filter(({ sample }) => {
    if (sample === undefined || taken.has(sample.result)) return true;
    const { durationMs } = sample.result;
    if (durationMs > Math.max(leftMs, negligibleMs)) return false;
    taken.add(sample.result);
    leftMs -= durationMs;
    return true;
  });
}

export const isSameCell = (one: Pick<ClientCell, 'client' | 'feature'>, other: ClientCell): boolean =>
  one.client === other.client && one.feature === other.feature;

export function verificationOf({ sample, cells }: Finding, { cases, summary }: Findable): Verification {
  const parts = [
    ...(sample ? [ofCase(sample, cases)] : []),
    ...cells.map((cell) => ofCell(cell, summary?.clients ?? [])),
  ];
  const first = (wanted: Verification['state']): Verification | undefined =>
    parts.find(({ state }) => state === wanted);
  return first('not fixed') ?? first('undecided') ?? parts[0]!;
}

function ofCase(sample: NonNullable<Finding['sample']>, cases: readonly CaseResult[]): Verification {
  const { key, requirement, frequency, endedBy } = sample;
  const name = replacedCases.get(sample.result.caseId)?.cell ?? nameOf(sample.result);
  const result = cases.find((each) => nameOf(each) === name);
  if (result === undefined) return { state: 'undecided', detail: `${name} did not run` };
  const failures = failuresOf(result, () => []);
  const isSame = (each: Failure): boolean => each.key === key || each.requirement === key;
  const same = failures.find(isSame);
  const checks = sample.result.checks.filter((check) => isViolation(check) && check.req === requirement);
  if (same) {
    const progress = progressOf(failedChecksOf(sample.result, checks), result);
    const part = progress.hold.length > 0 ? `of its failed checks, ${progressText(progress)}. ` : '';
    return { state: 'not fixed', detail: `${name}: ${part}${same.found}`, account: same.account };
  }
  const { verdict, ending, reason = failures[0]?.found ?? 'the check was not reached' } = result;
  const hasEnded = ending === undefined && ['pass', 'warn', 'fail'].includes(verdict);
  const wasChecked = key !== requirement || endedBy !== undefined || holdsAgain(key, result);
  if (!(hasEnded && wasChecked) && !getsPast(checks, sample.result, result))
    return { state: 'undecided', detail: `${name} (${verdict}): ${reason}` };
  const others = failures.map((each) => each.requirement ?? each.key).join(', ');
  const rest = others
    ? `now fails only for ${others}`
    : hasEnded
      ? 'passes'
      : `gets past it, and is ${verdict}`;
  const chance = frequency ? `; it had failed only in ${frequency}, so verify it several times` : '';
  return { state: 'fixed', detail: `${name} ${rest}${chance}` };
}

/** Whether a case that ends early has made these checks again. A case may make a check several times. */
function getsPast(checks: readonly CheckResult[], before: CaseResult, now: CaseResult): boolean {
  const times = ({ held }: CaseResult, name: string): number => held?.[name] ?? 0;
  const failed = [...grouped(checks, ({ req, path }) => checkName(req, path))];
  return (
    !isGone(now) &&
    failed.length > 0 &&
    failed.every(([name, { length }]) => times(now, name) >= times(before, name) + length)
  );
}

function ofCell(before: ClientCell, cells: readonly ClientCell[]): Verification {
  const name = `${before.feature} with ${before.client}`;
  const now = cells.find((each) => isSameCell(each, before));
  if (now === undefined) return { state: 'undecided', detail: `${name} was not emulated` };
  if (now.state === 'works') return { state: 'fixed', detail: `${name} works` };
  return failuresOfCell(now)[0]?.key === failuresOfCell(before)[0]!.key
    ? { state: 'not fixed', detail: `${name}: ${now.cause}` }
    : { state: 'undecided', detail: `${name} now ends for another cause: ${now.cause}` };
}
