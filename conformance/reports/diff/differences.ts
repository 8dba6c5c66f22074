/**
 * The differences between two reports: failures that are new, that have another cause, or that went away, and cases without a result now.
 *
 * Shape   pure functions. A case is compared by its name with axis values, and each requirement that it violates on its own.
 */
import { caseName } from '../../runner/judging/case-result.ts';
import { stateOf } from '../../runner/judging/summary.ts';
import type { CaseResult, Report, Verdict } from '../../runner/result.ts';
import { type FoundFailure, failuresOf, hasDiagnosis, isOfVerdict } from '../baseline/diagnoses.ts';
import {
  type CheckProgress,
  type FailedChecks,
  failedChecksOf,
  harmsRecordsAnew,
  hasWorsened,
  holding,
  isPartOfFix,
  isRated,
  ofRequirement,
  progressOf,
  totalProgress,
} from '../baseline/named-checks.ts';
import { fixedRequirements } from '../fixed-and-new.ts';

/**
 * `better`: some failed checks hold now, and none is worse. `alike`: the same checks fail in another way that is no worse.
 * `uncovered`: after a fix the case reaches further checks, which fail.
 * `undecided`: the case has no result now or ends before the checks, so the failure may still be there.
 */
export type DifferenceKind = 'new' | 'changed' | 'better' | 'alike' | 'uncovered' | 'gone' | 'undecided';

/** How one case differs for one requirement. */
export interface Difference {
  readonly kind: DifferenceKind;
  readonly requirement: string;
  readonly case: string;
  /** Stable codes of how it failed. */
  readonly before?: string;
  readonly now?: string;
  /** The checks that had failed, if some hold now. */
  readonly progress?: CheckProgress;
  /** The names of checks that had held beside failed ones, and fail now. */
  readonly broken?: readonly string[];
}

/** Everything that differs between two reports. */
export interface Differences {
  /** What makes the reports less comparable: another subject, or other cases. */
  readonly notes: readonly string[];
  /** Requirements that were violated, and hold now in the cases that ran. */
  readonly fixed: readonly string[];
  readonly failures: readonly Difference[];
  /** Of the failed checks of all cases that ran again. */
  readonly progress: CheckProgress;
  /** Cases that had a result in only one of the reports. */
  readonly onlyOld: readonly LoneCase[];
  readonly onlyNew: readonly LoneCase[];
}

/** A case with the first requirement that it checks. */
export interface LoneCase {
  readonly requirement: string;
  readonly case: string;
}

/** Compares the reports. */
export function differencesOf(before: Report, now: Report): Differences {
  const [old, recent] = [byName(before), byName(now)];
  const names = [...new Set([...old.keys(), ...recent.keys()])].sort();
  const onlyIn = (some: typeof old, others: typeof old): LoneCase[] =>
    names
      .filter((name) => hasResult(some.get(name)) && !hasResult(others.get(name)))
      .map((name) => ({ requirement: some.get(name)!.reqs[0]!, case: name }));
  const violations = [...old].flatMap(([name, result]) =>
    failuresOf(result)
      .filter((failure) => !isOfVerdict(failure))
      .map(({ requirement }) => ({ requirement, case: name })),
  );
  const progress = totalProgress(
    [...old].flatMap(([name, result]) =>
      hasResult(recent.get(name)) ? progressOf(failedChecksOf(result), recent.get(name)!) : [],
    ),
  );
  return {
    fixed: fixedRequirements(violations, now.cases),
    notes: notesOf(before, now, [old, recent]),
    failures: names.flatMap((name) => compared(name, progress, old.get(name), recent.get(name))),
    progress,
    onlyOld: onlyIn(old, recent),
    onlyNew: onlyIn(recent, old),
  };
}

/** 0: nothing became worse. 1: a new failure or another cause. 2: cases of the old report have no result in the new one. */
export function exitCodeOfDifferences({ failures, onlyOld }: Differences): 0 | 1 | 2 {
  if (failures.some(({ kind }) => kind === 'new' || kind === 'changed')) return 1;
  return onlyOld.length > 0 ? 2 : 0;
}

const without: readonly Verdict[] = ['inapplicable', 'untestable'];

const hasResult = (result: CaseResult | undefined): boolean =>
  result !== undefined && !without.includes(result.verdict);

const byName = ({ cases }: Report): ReadonlyMap<string, CaseResult> =>
  new Map(cases.map((result) => [caseName(result.caseId, result.axes), result]));

function compared(name: string, ofRun: CheckProgress, before?: CaseResult, now?: CaseResult): Difference[] {
  const [old, recent] = [causesOf(before), causesOf(now)];
  return requirementsOf(old, recent).flatMap((requirement): Difference[] => {
    const [some, others] = [old.of(requirement), recent.of(requirement)];
    const [was, is] = [codesOf(some), codesOf(others)];
    const texts = { ...(was === '' ? {} : { before: was }), ...(is === '' ? {} : { now: is }) };
    const common = { requirement, case: name, ...texts };
    if (before === undefined) return [{ kind: 'new', ...common }];
    if (was === '')
      return [{ kind: isUncovered(requirement, before, now!) ? 'uncovered' : 'new', ...common }];
    if (now === undefined || !hasResult(now))
      return areAlike(some, others) ? [] : [{ kind: 'undecided', ...common }];
    const change = changeOf(
      requirement,
      { result: before, failures: some },
      { result: now, failures: others },
      ofRun,
    );
    return change ? [{ ...change, ...common }] : [];
  });
}

/** Whether a fix has let the case reach the failed checks of this requirement. Lost or wrong records are always new. */
function isUncovered(requirement: string, before: CaseResult, now: CaseResult): boolean {
  const failed = ofRequirement(failedChecksOf(now), requirement);
  return (
    now.verdict === 'fail' &&
    progressOf(failedChecksOf(before), now).hold.length > 0 &&
    stateOf(requirement, [before]) !== 'covered-pass' &&
    holding(Object.keys(failed), before).length === 0 &&
    !harmsRecordsAnew([], failed)
  );
}

interface Side {
  readonly result: CaseResult;
  readonly failures: readonly FoundFailure[];
}

/** What has become of a violated requirement in a case that ran again; `undefined` if nothing has changed. */
function changeOf(
  requirement: string,
  before: Side,
  now: Side,
  ofRun: CheckProgress,
): Pick<Difference, 'kind' | 'progress' | 'broken'> | undefined {
  const checksOf = ({ result }: Side): FailedChecks => ofRequirement(failedChecksOf(result), requirement);
  const [was, is] = [checksOf(before), checksOf(now)];
  const progress = progressOf(was, now.result);
  const fixed = progress.hold.length > 0 && { progress };
  const isUnreached = !fixed && now.result.ending !== undefined && before.result.ending === undefined;
  if (now.failures.length === 0) return { kind: isUnreached ? 'undecided' : 'gone', ...fixed };
  const broken = holding(Object.keys(is), before.result);
  if (broken.length > 0) return { kind: 'new', ...fixed, broken };
  if (isRated(before.result) && (harmsRecordsAnew(Object.values(was), is) || hasWorsened(was, is)))
    return { kind: 'new', ...fixed };
  // After a fix the case may reach further checks.
  if (fixed && now.result.verdict === 'fail') return { kind: 'better', ...fixed };
  if (areAlike(before.failures, now.failures)) return undefined;
  const isNoWorse = (failure: FoundFailure): boolean =>
    before.failures.some((each) => hasDiagnosis(each, failure)) ||
    (!now.result.isDrawn && isPartOfFix(was, failure.checks, ofRun));
  if (isRated(before.result) && now.failures.every(isNoWorse)) return { kind: 'alike', ...fixed };
  const getsFurther =
    [before, now].every(({ result }) => result.verdict === 'fail') &&
    before.failures.every(({ isEnding }) => isEnding) &&
    !now.failures.some(({ isEnding }) => isEnding);
  return {
    kind: getsFurther || isUncovered(requirement, before.result, now.result) ? 'uncovered' : 'changed',
    ...fixed,
  };
}

/** Also if the first report is of an earlier release, with shorter diagnoses. */
const areAlike = (before: readonly FoundFailure[], now: readonly FoundFailure[]): boolean =>
  before.every((one) => now.some((other) => hasDiagnosis(one, other))) &&
  now.every((other) => before.some((one) => hasDiagnosis(one, other)));

const codesOf = (failures: readonly FoundFailure[]): string =>
  failures
    .map(({ diagnosis }) => diagnosis)
    .sort()
    .join(', ');

/** How a case failed. A crash belongs to no requirement, so it stands for whichever it is compared with. */
interface Causes {
  readonly requirements: readonly string[];
  readonly isEnding: boolean;
  of(requirement: string): FoundFailure[];
}

const faults: readonly Verdict[] = ['harness-fault', 'kit-fault'];

function causesOf(result: CaseResult | undefined): Causes {
  if (result === undefined) return { requirements: [], isEnding: false, of: () => [] };
  const { verdict, reqs } = result;
  const failures = faults.includes(verdict)
    ? [{ requirement: reqs[0]!, diagnosis: verdict, formerDiagnosis: verdict, isEnding: true, checks: {} }]
    : failuresOf(result);
  const isEnding = verdict !== 'fail' && failures.length > 0;
  const of = (requirement: string): FoundFailure[] =>
    failures.filter((failure) => isEnding || failure.requirement === requirement);
  return { requirements: failures.map(({ requirement }) => requirement), isEnding, of };
}

function requirementsOf(before: Causes, now: Causes): string[] {
  const [some, others] = [before.requirements, now.requirements];
  if (before.isEnding && others.length > 0) return [...new Set(others)];
  // The first one stands for the ending; further ones have wrong records.
  if (now.isEnding && some.length > 0) return [...new Set([...some, ...others.slice(1)])];
  return [...new Set([...some, ...others])];
}

function notesOf(
  { header: old }: Report,
  { header: recent }: Report,
  [before, now]: readonly [ReadonlyMap<string, CaseResult>, ReadonlyMap<string, CaseResult>],
): string[] {
  const subject = ({ subject: { name, version } }: Report['header']): string =>
    `${name}${version === 'unknown' ? '' : ` ${version}`}`;
  const claims = ({ subject: { claims } }: Report['header']): string =>
    `Kafka ${claims.release} (${[...claims.profiles].sort().join(', ')})`;
  const notes: string[] = [];
  if (subject(old) !== subject(recent))
    notes.push(`The subjects differ: ${subject(old)}, then ${subject(recent)}`);
  if (claims(old) !== claims(recent))
    notes.push(`They were tested differently: as ${claims(old)}, then as ${claims(recent)}`);
  const { suite } = recent;
  const isOtherSuite =
    old.suite.casesDigest !== suite.casesDigest ||
    old.suite.requirementSetDigest !== suite.requirementSetDigest;
  if (isOtherSuite) {
    const changed = [...now].filter(([name, { caseDigest }]) => {
      const earlier = before.get(name);
      return earlier !== undefined && earlier.caseDigest !== caseDigest;
    });
    const ids = new Set(changed.map(([, { caseId }]) => caseId));
    const changes = `${ids.size} of the cases in both reports ${ids.size === 1 ? 'has' : 'have'} changed`;
    notes.push(`The suites differ: ${ids.size === 0 ? 'one has more cases or other requirements' : changes}`);
  }
  return notes;
}
