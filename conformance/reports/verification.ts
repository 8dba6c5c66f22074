/**
 * Checks the entries of a report again: which of them fit into a time, and what a new run says about each.
 *
 * Shape   pure functions. judging/verdict/comparison.ts says when an entry is fixed.
 */

import { grouped } from '../driver/grouped.ts';
import { hasFailed, isGone } from '../judging/attempts.ts';
import { isViolation } from '../judging/diagnosis/checks.ts';
import { failedChecksOf, isEarlyEnd, progressOf, progressText } from '../judging/diagnosis/named-checks.ts';
import type { ClientCell } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import { caseName } from '../judging/result.ts';
import {
  failsCheckOf,
  isSeenOnce,
  needsOtherCases,
  passesNeeded,
  seenIn,
  whyUndecided,
} from '../judging/verdict/comparison.ts';
import { replacedCases } from '../runner/replaced-cases.ts';
import { accountLines } from './account-text.ts';
import { type Failure, failuresOf, failuresOfCell, isLoss } from './failures.ts';
import { type Findable, type Finding, findingsOf } from './findings.ts';
import { verdictWords } from './verdict-words.ts';

export interface Verification {
  readonly state: 'fixed' | 'not fixed' | 'undecided';
  readonly detail: string;
  readonly account?: Failure['account'];
  /** Its case has passed every time, but not often enough. */
  readonly needsRepetition?: true;
  /** The cases that can decide it in a further run. */
  readonly next?: readonly string[];
}

export interface Verifiable extends Finding {
  /** See `otherSamplesOf`. */
  readonly others?: readonly Sample[];
}

/** Returns the name of a test: its case id with its parameter values. */
export const nameOf = ({ caseId, axes }: CaseResult): string => caseName(caseId, axes);

/** Such cases run beside the longer ones. */
const negligibleMs = 1_000;

const usualBudgetMs = 60_000;

/**
 * Returns the default time budget of `ktck verify`. The first entry always fits: it matters most, and a case
 * that waited for a timeout is quick after the fix.
 */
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

/**
 * Decides whether a finding is fixed, by the report of the verifying run. `repetitions` are the results of
 * further runs.
 */
export function verificationOf(
  { sample, cells, others = [] }: Verifiable,
  { cases, summary }: Findable,
  repetitions: readonly CaseResult[] = [],
): Verification {
  const results = [...cases, ...repetitions];
  const ofSamples = sample && isGone(sample.result) ? ofCrashes : ofFirstThatDecides;
  return worstOf([
    ...(sample ? [ofSamples([sample, ...others], results)] : []),
    ...cells.map((cell) => ofCell(cell, cells, summary?.clients ?? [])),
  ]);
}

/** Returns the worst of the verifications: not fixed, then undecided, then fixed. */
function worstOf(parts: readonly Verification[]): Verification {
  const first = (wanted: Verification['state']): Verification | undefined =>
    parts.find(({ state }) => state === wanted);
  return first('not fixed') ?? first('undecided') ?? parts[0]!;
}

type Sample = NonNullable<Finding['sample']>;

/** Returns the name of the test that repeats a sample's failure. */
export const caseOf = ({ result }: Sample): string =>
  replacedCases.get(result.caseId)?.cell ?? nameOf(result);

/**
 * One failure from each further case of the entry that has shown the same, and no less. The quickest comes
 * first.
 */
export function otherSamplesOf({ sample, cases }: Finding, results: readonly CaseResult[]): Sample[] {
  if (sample === undefined) return [];
  const isAlike = (other: Sample): boolean => {
    if (isGone(sample.result)) return other.key === sample.key;
    const isSameRule = other.requirement === sample.requirement && other.symptom === sample.symptom;
    const isSameEnd =
      other.endedBy === sample.endedBy && (!sample.endedBy || other.exchange?.api === sample.exchange?.api);
    const isMilder = (isLoss(sample) && !isLoss(other)) || (sample.isAfterFault && !other.isAfterFault);
    return isSameRule && isSameEnd && !isMilder;
  };

  const ids = new Set(cases.map(({ id }) => id).filter((id) => id !== sample.result.caseId));
  const alike = results
    .filter(({ caseId }) => ids.has(caseId))
    .flatMap((result) => failuresOf(result).map((failure) => ({ ...failure, result })))
    .filter(isAlike)
    .sort((a, b) => a.result.durationMs - b.result.durationMs);
  return [...grouped(alike, ({ result }) => result.caseId).values()].map(([quickest]) => quickest!);
}

/** Each further case costs a start of the subject. */
const mostSamples = 5;

/**
 * Verifies a finding by the first of its samples that decides. If a case now ends before its check, the next
 * one decides.
 */
function ofFirstThatDecides(samples: readonly Sample[], results: readonly CaseResult[]): Verification {
  const all = samples.slice(0, mostSamples).map((sample) => ofCase(sample, results));
  const deciding = all.find(({ state, next }) => state !== 'undecided' || next) ?? all[0]!;
  const hasRun = deciding.next === undefined || deciding.needsRepetition;
  return hasRun ? deciding : { ...deciding, detail: all[0]!.detail };
}

/**
 * Verifies that a crash is fixed. Several requests can end a process in the same way, so each case of a crash
 * must pass, and each suspect runs.
 */
function ofCrashes(samples: readonly Sample[], results: readonly CaseResult[]): Verification {
  const suspects = samples.flatMap(({ result }) => result.ending?.suspects ?? []);
  const names = [...samples.map(caseOf), ...suspects];
  const again = results.find((result) => isGone(result) && names.includes(nameOf(result)));
  if (again)
    return { state: 'not fixed', detail: `${nameOf(again)}: ${again.reason}`, account: accountLines(again) };

  const all = samples.map((sample) => ofCase(sample, results));
  const next = [
    ...all.flatMap((each) => each.next ?? []),
    ...suspects.filter((name) => !results.some((result) => nameOf(result) === name)),
  ];
  return { ...worstOf(all), ...(next.length > 0 && { next }) };
}

/** Verifies one sample by all runs of its test. A failure that depends on chance needs several passes. */
function ofCase(sample: Sample, cases: readonly CaseResult[]): Verification {
  const name = caseOf(sample);
  const runs = cases.filter((each) => nameOf(each) === name).map((result) => ofResult(sample, result));
  if (runs.length === 0) return { state: 'undecided', detail: `${name} did not run`, next: [name] };
  const failed = runs.filter(({ state }) => state === 'not fixed');
  const times = runs.length > 1 ? ` It failed in ${failed.length} of ${runs.length} runs.` : '';
  if (failed[0]) return { ...failed[0], detail: `${failed[0].detail}${times && `.${times}`}` };
  const undecided = runs.find(({ state }) => state === 'undecided');
  if (undecided) return undecided;
  const { detail } = runs.at(-1)!;
  if (needsOtherCases(sample.result))
    return {
      state: 'undecided',
      detail: `${detail} now, but another case may have caused the failure, so only ktck run can decide`,
    };
  const needed = passesNeeded(sample.requirement ?? '', sample.result);
  const before = sample.frequency ? `; it had failed in ${sample.frequency}` : '';
  if (runs.length < needed)
    return {
      state: 'undecided',
      detail: `${detail} in ${runs.length} of the ${needed} runs that rule out a race${before}`,
      needsRepetition: true,
      next: [name],
    };
  return {
    state: 'fixed',
    detail: needed > 1 ? `${detail} in ${runs.length} of ${runs.length} runs${before}` : detail,
  };
}

/** Says whether one new result still shows the failure of the sample. */
function ofResult(sample: Sample, result: CaseResult): Verification {
  const { key, requirement = '', endedBy } = sample;
  const name = nameOf(result);
  const failures = failuresOf(result);
  const checks = sample.result.checks.filter((check) => isViolation(check) && check.req === requirement);
  const isEnding = checks.every(isEarlyEnd);
  const hasSymptom = ({ symptom }: Failure): boolean => (sample.symptom ?? symptom) === symptom;
  const isSame = (each: Failure): boolean =>
    isEnding
      ? each.key === key || (each.requirement === key && each.endedBy === endedBy)
      : each.requirement === requirement && hasSymptom(each) && failsCheckOf(requirement, result);
  const isConfirmed = (each: Failure): boolean =>
    isSeenOnce(sample.result) && failsCheckOf(each.requirement ?? '', sample.result);
  const same = failures.find((each) => isSame(each) || isConfirmed(each));
  if (same) {
    const progress = progressOf(failedChecksOf(sample.result, checks), result);
    const part = progress.hold.length > 0 ? `of its failed checks, ${progressText(progress)}. ` : '';
    return { state: 'not fixed', detail: `${name}: ${part}${same.found}`, account: same.account };
  }
  const why = whyUndecided(seenIn(sample.result, requirement, isEnding), result);
  if (why !== undefined)
    return { state: 'undecided', detail: `${name} (${verdictWords[result.verdict]}): ${why}` };
  const others = failures.map((each) => (each.endedBy ? each.found : each.requirement)).join(', ');
  const rest = others ? `gets past it (${verdictWords[result.verdict]}: ${others})` : 'passes';
  return { state: 'fixed', detail: `${name} ${rest}` };
}

/**
 * Judges a broken cell by the cells of a new run. If it now breaks for another cause, it is fixed only if the
 * same client has repeated the failed step in a cell of `entry` that works now.
 */
function ofCell(
  before: ClientCell,
  entry: readonly ClientCell[],
  cells: readonly ClientCell[],
): Verification {
  const name = `${before.feature} with ${before.client}`;
  const nowOf = (cell: ClientCell): ClientCell | undefined => cells.find((each) => isSameCell(each, cell));
  const now = nowOf(before);
  if (now === undefined) return { state: 'undecided', detail: `${name} was not emulated` };
  if (now.state === 'works') return { state: 'fixed', detail: `${name} works` };
  if (failuresOfCell(now)[0]?.key === failuresOfCell(before)[0]!.key)
    return { state: 'not fixed', detail: `${name}: ${now.cause}` };

  const hasHeld = entry.some(
    (each) => each.client === before.client && each.cause === before.cause && nowOf(each)?.state === 'works',
  );
  return {
    state: hasHeld ? 'fixed' : 'undecided',
    detail: `${name} now ends for another cause: ${now.cause}`,
  };
}

/** The entries of a verifying run that show a failure which none of the earlier results had. */
export function newFindings(earlier: readonly CaseResult[], { cases }: Findable): Finding[] {
  const known = new Set(earlier.flatMap(failuresOf).map(({ key }) => key));
  const hasFurther = (result: CaseResult): boolean =>
    hasFailed(result) && failuresOf(result).some(({ key }) => !known.has(key));
  return findingsOf({ cases: cases.filter(hasFurther) }).filter(
    ({ sample }) => !sample || !known.has(sample.key),
  );
}
