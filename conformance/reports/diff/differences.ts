/**
 * The differences between two reports: failures that are new, that have another cause, or that went away, and
 * cases without a result now. Two runs with one seed send the same requests, but not at the same times. So a
 * bug that needs a timer of the broker, or a request of another case, can be listed as new or fixed on an
 * unchanged broker.
 *
 * Shape   pure functions. A case is compared by its name with axis values, and each requirement that it
 *         violates on its own. The earlier report acts as a baseline: a failure that its rows do not cover
 *         never gives exit code 0.
 */

import { isGone } from '../../judging/attempts.ts';
import {
  type CheckProgress,
  type FailedChecks,
  failedChecksOf,
  harmsRecordsAnew,
  holding,
  ofRequirement,
  progressOf,
  totalProgress,
} from '../../judging/diagnosis/named-checks.ts';
import type { Report } from '../../judging/report.ts';
import type { CaseResult } from '../../judging/result.ts';
import { caseName } from '../../judging/result.ts';
import {
  dependsOnChance,
  isRandomScenario,
  isSeenOnce,
  losesRecords,
  passesIn,
  passesNeeded,
  seenIn,
  whyUndecided,
} from '../../judging/verdict/comparison.ts';
import { frequencyText } from '../attempts-text.ts';
import type { Baseline } from '../baseline/baseline.ts';
import { changed } from '../baseline/changed-baseline.ts';
import { coveringRow } from '../baseline/covering-row.ts';
import {
  causeOfVerdict,
  type FoundFailure,
  failuresOf,
  hasDiagnosis,
  isOfPreparation,
} from '../baseline/diagnoses.ts';
import { withPattern } from '../baseline/earlier-baselines.ts';
import { withoutKnownWaits } from '../baseline/known-waits.ts';
import { compare } from '../baseline/result-comparison.ts';
import { type Fixes, fixesOf, type Violation } from '../fixed-and-new.ts';

/**
 * `better`: some failed checks hold now, and none is worse. `alike`: the same checks fail in another way that
 * is no worse. `uncovered`: after a fix the case reaches further checks, which fail. `undecided`: one of the
 * runs has not made the checks, or not under the same faults. `intermittent`: one of the reports shows that
 * chance decides. `unconfirmed`: a loss is absent, but from too few runs of its cases.
 */
export type DifferenceKind =
  | 'new'
  | 'changed'
  | 'better'
  | 'alike'
  | 'uncovered'
  | 'gone'
  | 'undecided'
  | 'intermittent'
  | 'unconfirmed';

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
  /** Present if no check of the requirement failed: why the case ended before it. */
  readonly cause?: string;
  /** Why it is undecided, or how often it failed. */
  readonly note?: string;
  /** In one of the runs it loses acknowledged records. */
  readonly isLoss?: true;
}

/** Everything that differs between two reports. */
export interface Differences extends Fixes {
  /** What makes the reports less comparable: another subject, or other cases. */
  readonly notes: readonly string[];
  readonly failures: readonly Difference[];
  /** The crashes and other early ends of cases that are gone, and end no other case. */
  readonly fixedCauses: readonly string[];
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
  /** If the other run has tried it: why it has no result there. */
  readonly cause?: string;
}

/** Compares the reports. */
export function differencesOf(before: Report, now: Report): Differences {
  const [old, recent] = [byName(before), byName(now)];
  const names = [...new Set([...old.keys(), ...recent.keys()])].sort();
  const onlyIn = (some: typeof old, others: typeof old): LoneCase[] =>
    names
      .filter((name) => hasResult(some.get(name)) && !hasResult(others.get(name)))
      .map((name) => ({
        requirement: some.get(name)!.reqs[0]!,
        case: name,
        ...(others.has(name) && { cause: causeOfVerdict(others.get(name)!) }),
      }));
  const progress = totalProgress(
    [...old].flatMap(([name, result]) =>
      hasResult(recent.get(name)) ? progressOf(failedChecksOf(result), recent.get(name)!) : [],
    ),
  );
  const fixes = fixesOf(violationsIn(before.cases), now.cases);
  const ofRun = { baseline: baselineOf([...old.values()]), fixes, former: before.cases.flatMap(foundIn) };
  const failures = [
    ...names.flatMap((name) => compared(name, ofRun, old.get(name), recent.get(name))),
    ...openWaitsIn(now, ofRun),
  ];
  const causesOf = (all: readonly Pick<Difference, 'cause'>[]): Set<string> =>
    new Set(all.flatMap(({ cause }) => cause ?? []));
  const remaining = causesOf(now.cases.flatMap(foundIn));
  const gone = causesOf(failures.filter(({ kind }) => kind === 'gone'));
  return {
    ...fixes,
    fixedCauses: [...gone].filter((cause) => !remaining.has(cause)),
    notes: notesOf(before, now, [old, recent]),
    failures,
    progress,
    onlyOld: onlyIn(old, recent),
    onlyNew: onlyIn(recent, old),
  };
}

/** The baseline that `ktck baseline update` would write for these results. */
function baselineOf(results: readonly CaseResult[]): Baseline {
  const baseline = changed({ schemaVersion: 1, failures: [] }, { results, exists: () => true, reason: '' });
  return { ...baseline, failures: baseline.failures.map(withPattern) };
}

/** The failed checks of these results, for each case and requirement. */
export const violationsIn = (results: readonly CaseResult[]): Violation[] =>
  results.flatMap((result) =>
    [...new Set(ofChecks(foundIn(result)).map(({ requirement }) => requirement))].map((requirement) => ({
      case: caseName(result.caseId, result.axes),
      seen: seenIn(result, requirement),
      isLoss: losesRecords(requirement, result),
      ...(dependsOnChance(result) && { passes: passesNeeded(requirement, result) }),
    })),
  );

/**
 * Returns the exit code of `ktck diff`. 0: nothing became worse. 1: a new failure or another cause. 2: a
 * failure is undecided, or results of the old report are missing.
 */
export function exitCodeOfDifferences({ failures, onlyOld }: Differences): 0 | 1 | 2 {
  if (failures.some(({ kind }) => kind === 'new' || kind === 'changed')) return 1;
  const isCheckedOnce = failures.some(({ kind }) => kind === 'undecided' || kind === 'uncovered');
  return onlyOld.length > 0 || isCheckedOnce ? 2 : 0;
}

/**
 * Whether the case has passed or failed. A failed preparation, or a fault of ktck or of an adapter, is no
 * result.
 */
const hasResult = (result: CaseResult | undefined): boolean =>
  result !== undefined &&
  (['pass', 'warn', 'fail'].includes(result.verdict) || isGone(result) || isSeenOnce(result));

/**
 * Indexes the results by the names of their tests. It drops the mark of a known bug, which is compared like
 * any other failure.
 */
const byName = ({ cases }: Report): ReadonlyMap<string, CaseResult> =>
  new Map(cases.map(({ knownFault: _, ...result }) => [caseName(result.caseId, result.axes), result]));

/** Returns the failures of a result, except those of its preparation. */
const foundIn = (result: CaseResult | undefined): FoundFailure[] =>
  result && hasResult(result) ? failuresOf(result).filter((each) => !isOfPreparation(each)) : [];

/** Keeps the failures that are failed checks, and drops the early ends. */
const ofChecks = (failures: readonly FoundFailure[]): FoundFailure[] =>
  failures.filter(({ cause }) => cause === undefined);

/** What is known about both runs as a whole. */
interface OfRun {
  readonly baseline: Baseline;
  readonly fixes: Fixes;
  readonly former: readonly FoundFailure[];
}

type Change = Pick<Difference, 'kind' | 'progress' | 'broken' | 'note'>;

/** Compares the failures of one test in the two runs. */
function compared(name: string, ofRun: OfRun, before?: CaseResult, now?: CaseResult): Difference[] {
  const differences = pairsOf(before, now).flatMap(([some, others]): Difference[] => {
    const { requirement, cause } = ofChecks([...some, ...others])[0] ?? others[0] ?? some[0]!;
    const [was, is] = [codesOf(some), codesOf(others)];
    const change =
      was === ''
        ? appearance(others, now!, before, ofRun)
        : is === ''
          ? disappearance(some[0]!, before!, now, ofRun)
          : changeOf(
              requirement,
              { result: before!, failures: some },
              { result: now!, failures: others },
              ofRun,
            );
    if (change === undefined) return [];
    const isLoss = [before, now].some((result) => result && losesRecords(requirement, result));
    const facts = { ...(was && { before: was }), ...(is && { now: is }), ...(cause && { cause }) };
    return [{ ...change, requirement, case: name, ...facts, ...(isLoss && { isLoss }) }];
  });

  // `onlyOld` has such a case.
  const hasLostResult = hasResult(before) && !hasResult(now);
  return [...differences, ...(now && !hasLostResult ? newlyUndecided(name, now, ofRun) : [])];
}

/** The late waits that the budget of the later run has cut off, unless they are known to fail. */
function openWaitsIn({ summary }: Partial<Report>, { baseline }: OfRun): Difference[] {
  const { openWaits = [] } = summary?.leftOut ? withoutKnownWaits(summary.leftOut, baseline) : {};
  return openWaits.map(({ test, requirements, text }) => ({
    kind: 'undecided',
    requirement: requirements[0]!,
    case: test,
    note: `it ${text}`,
  }));
}

/** Returns a difference for each failed preparation or unread data that only the later run has. */
function newlyUndecided(name: string, now: CaseResult, { baseline }: OfRun): Difference[] {
  return failuresOf(now)
    .filter((failure) => isOfPreparation(failure) && !coveringRow(baseline, failure, now))
    .map(({ requirement, cause = '' }) => ({ kind: 'undecided', requirement, case: name, note: cause }));
}

type Pair = readonly [before: readonly FoundFailure[], now: readonly FoundFailure[]];

/**
 * Pairs the failures of the two runs by requirement, and pairs their early ends. A crash stands for whichever
 * requirement it is compared with.
 */
function pairsOf(before: CaseResult | undefined, now: CaseResult | undefined): Pair[] {
  const [old, recent] = [foundIn(before), foundIn(now)];
  const endOf = (all: FoundFailure[]): FoundFailure[] => all.filter(({ cause }) => cause !== undefined);
  const of = (id: string, all: FoundFailure[]): FoundFailure[] =>
    ofChecks(all).filter(({ requirement }) => requirement === id);
  const ids = [...new Set(ofChecks([...old, ...recent]).map(({ requirement }) => requirement))];
  const pairs = ids.map((id): Pair => {
    const [some, others] = [of(id, old), of(id, recent)];
    return [
      some.length === 0 && before && isGone(before) ? endOf(old) : some,
      others.length === 0 && now && isGone(now) ? endOf(recent) : others,
    ];
  });
  const ends: Pair = [endOf(old), endOf(recent)];
  const isPaired = ends.flat().some((end) => pairs.flat(2).includes(end));
  const isReplaced = ends[1].length === 0 && ends[0].some(({ requirement }) => ids.includes(requirement));
  return ends.flat().length === 0 || isPaired || isReplaced ? pairs : [...pairs, ends];
}

/** Classifies a change as intermittent, and says why chance may have caused it. */
const byChance = (...results: readonly CaseResult[]): Change => {
  const frequency = results.map(frequencyText).find((text) => text !== undefined);
  const otherwise = results.some(isRandomScenario) ? 'a random history' : 'no retry confirmed it';
  return { kind: 'intermittent', note: frequency ? `failed in ${frequency}` : otherwise };
};

/** Classifies a failure that only the later run has. */
function appearance(
  failures: readonly FoundFailure[],
  now: CaseResult,
  before: CaseResult | undefined,
  ofRun: OfRun,
): Change {
  const failure = failures.find((each) => !coveringRow(ofRun.baseline, each, now));
  if (failure === undefined) return dependsOnChance(now) ? byChance(now) : { kind: 'alike' };

  const { requirement, cause } = failure;
  const undecided = (why: string): Change => ({
    kind: 'undecided',
    note: `fails now; in the earlier run ${why}`,
  });
  if (before === undefined) return undecided('the case did not run');
  const isSerious = isGone(now) || harmsRecordsAnew([], failure.checks);
  if (!isSerious && isSeenOnce(now)) return { kind: 'undecided', note: causeOfVerdict(now) };
  // A fault that ends cases at random says nothing about this one.
  const endsOtherCases =
    cause !== undefined && ofRun.former.some((each) => each.diagnosis === failure.diagnosis);
  if (!isSerious && endsOtherCases) return { kind: 'undecided', note: cause };

  const why = whyUndecided(seenIn(now, requirement, cause !== undefined), before);
  const frequency = frequencyText(now);
  if (why === undefined) return { kind: 'new', ...(frequency && { note: `intermittent, in ${frequency}` }) };
  if (isSerious && hasResult(before)) return { kind: 'new' };
  return hasFix(before, now) ? { kind: 'uncovered' } : undecided(why);
}

/** Whether the case now gets past something at which it had failed. */
const hasFix = (before: CaseResult, now: CaseResult): boolean =>
  progressOf(failedChecksOf(before), now).hold.length > 0 ||
  foundIn(before).some(
    ({ requirement, cause }) => cause && whyUndecided(seenIn(before, requirement, true), now) === undefined,
  );

/** Classifies a failure that only the earlier run has. */
function disappearance(
  { requirement, cause }: FoundFailure,
  before: CaseResult,
  now: CaseResult | undefined,
  { fixes }: OfRun,
): Change {
  if (now === undefined) return { kind: 'undecided', note: 'the case did not run' };
  if (!hasResult(now)) return { kind: 'undecided', note: causeOfVerdict(now) };
  const why = whyUndecided(seenIn(before, requirement, cause !== undefined), now);
  const isRepeated = why === undefined && passesIn(requirement, now) >= passesNeeded(requirement, before);
  if (dependsOnChance(before) && !isRepeated) return byChance(before);
  if (why !== undefined) return { kind: 'undecided', note: why };
  const progress = progressOf(ofRequirement(failedChecksOf(before), requirement), now);
  const kind = isRepeated || fixes.fixed.includes(requirement) ? 'gone' : 'unconfirmed';
  return { kind, ...(progress.hold.length > 0 && { progress }) };
}

interface Side {
  readonly result: CaseResult;
  readonly failures: readonly FoundFailure[];
}

/** What has become of a failure that both runs have; `undefined` if nothing has changed. */
function changeOf(requirement: string, before: Side, now: Side, { baseline }: OfRun): Change | undefined {
  const checksOf = ({ result }: Side): FailedChecks => ofRequirement(failedChecksOf(result), requirement);
  const progress = progressOf(checksOf(before), now.result);
  const skipsOtherParts = String(before.result.leftOut) !== String(now.result.leftOut);
  const isByChance = [before.result, now.result].some(dependsOnChance);
  const fixed = progress.hold.length > 0 && !skipsOtherParts && !isByChance && { progress };

  if (now.failures.every((failure) => coveringRow(baseline, failure, now.result))) {
    if (fixed && now.result.verdict === 'fail') return { kind: 'better', ...fixed };
    if (areAlike(before.failures, now.failures)) return undefined;
    return isByChance ? byChance(before.result, now.result) : { kind: 'alike' };
  }

  const kind = compare(baseline, now.result)?.kind === 'changed' ? 'changed' : 'new';
  const isSerious = isGone(now.result) || harmsRecordsAnew(Object.values(checksOf(before)), checksOf(now));
  if (isSerious) return { kind, ...fixed };

  const [ending] = now.failures.flatMap(({ cause }) => cause ?? []);
  if (ending !== undefined) return { kind: 'undecided', note: ending };
  if (isSeenOnce(now.result)) return { kind: 'undecided', note: causeOfVerdict(now.result) };

  const further = Object.keys(checksOf(now)).filter((name) => !(name in checksOf(before)));
  if (further.length === 0 || isGone(before.result)) return { kind, ...fixed };
  if (skipsOtherParts) return { kind: 'undecided', note: 'the runs skipped different parts of the case' };

  const broken = holding(further, before.result);
  if (broken.length > 0) return { kind, ...fixed, broken };
  return hasFix(before.result, now.result)
    ? { kind: 'uncovered', ...fixed }
    : { kind: 'undecided', note: 'the earlier run did not make the check' };
}

/**
 * Whether both runs have the same diagnoses, also if the first report is of an earlier release with shorter
 * ones.
 */
const areAlike = (before: readonly FoundFailure[], now: readonly FoundFailure[]): boolean =>
  before.every((one) => now.some((other) => hasDiagnosis(withPattern(one), other))) &&
  now.every((other) => before.some((one) => hasDiagnosis(withPattern(one), other)));

/** Joins the diagnoses of the failures into one sorted text. */
const codesOf = (failures: readonly FoundFailure[]): string =>
  failures
    .map(({ diagnosis }) => diagnosis)
    .sort()
    .join(', ');

/** Says how the subjects, claims and suites of the two runs differ. */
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
    const edited = [...now].filter(([name, { caseDigest }]) => {
      const earlier = before.get(name);
      return earlier !== undefined && earlier.caseDigest !== caseDigest;
    });
    const ids = new Set(edited.map(([, { caseId }]) => caseId));
    const changes = `${ids.size} of the cases in both reports ${ids.size === 1 ? 'has' : 'have'} changed`;
    notes.push(`The suites differ: ${ids.size === 0 ? 'one has more cases or other requirements' : changes}`);
  }
  return notes;
}
