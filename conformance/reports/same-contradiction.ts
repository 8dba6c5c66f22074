/**
 * A log with one defect, such as offsets with gaps or changed bytes, fails tests of many requirements. So
 * failures share an entry if their logs contradict the acknowledgements in the same way. A failure gets the
 * first contradiction of its test that can cause it, so another bug in that test keeps its own entry.
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import { isAboutData, isHarmless } from '../driver/checks/consequences.ts';
import type { LogContradiction } from '../driver/responses/contradictions.ts';
import { ofLogs } from '../judging/diagnosis/dependence.ts';
import { isOfChecker } from '../judging/verdict/data-checks.ts';
import type { Failure } from './failures.ts';
import { byKeys, severityOf } from './severity.ts';

interface Kind {
  /** The entry has this requirement, if it is among the violated ones. */
  readonly rule?: RequirementId;
  canCause(failure: Failure): boolean;
}

/**
 * Which failures each contradiction can cause. With `overlap` and `gap`, batches take too few or too many
 * offsets. The others name what differs in a record that is served.
 */
const kinds: Readonly<Record<LogContradiction, Kind>> = {
  overlap: { canCause: ({ consequence }) => isAboutData(consequence) },
  gap: {
    rule: 'PRD-007',
    canCause: (failure) => showsWrongOffset(failure) || failure.difference?.kind === 'offset',
  },
  bytes: { rule: 'BAT-001', canCause: showsOtherValues },
  nulls: { rule: 'VAL-013', canCause: showsOtherValues },
  headers: { rule: 'VAL-013', canCause: (failure) => showsOtherParts(failure) && !showsOtherTimes(failure) },
  timestamps: {
    rule: 'BAT-003',
    canCause: (failure) => showsOtherParts(failure) || showsOtherTimes(failure),
  },
};

/**
 * Whether the failure may come from a wrong offset. Without a fault, another record at an acknowledged offset
 * can mean that the offset was wrong.
 */
const showsWrongOffset = ({ consequence, difference, isAfterFault }: Failure): boolean =>
  consequence === 'offset' || (difference?.actual === 'replaced' && isAfterFault === false);

/**
 * Whether the failure may come from records with changed values. A record with another value counts as one
 * that is missing and one that is unexpected.
 */
function showsOtherValues(failure: Failure): boolean {
  const { difference, consequence, result } = failure;
  if (consequence === 'lost' && result?.checks.some((check) => isOfChecker(check) && check.key === 'missing'))
    return false;
  if (!difference?.records) return comparesRecords(failure);
  const { missing, extra, changed } = difference.records;
  return missing === extra && missing + changed > 0;
}

/** Whether the failure may come from changed records, with none missing or unexpected. */
function showsOtherParts(failure: Failure): boolean {
  const { records } = failure.difference ?? {};
  if (!records) return failure.consequence !== 'lost' && comparesRecords(failure);
  return records.changed > 0 && records.missing + records.extra === 0;
}

/** Whether the failure is about a timestamp. */
const showsOtherTimes = ({ difference }: Failure): boolean =>
  difference?.kind === 'time' || (difference?.path?.endsWith('timestamp') ?? false);

/** Whether the failure is about the records of a Fetch response. */
const comparesRecords = ({ exchange, difference }: Failure): boolean =>
  exchange?.api === 'Fetch' &&
  (exchange.fieldName ?? 'records') === 'records' &&
  ['records', 'lost-records', 'other'].includes(difference?.kind ?? '');

/**
 * Returns a function that finds, for a failure with a contradiction, the failure whose entry it shares. That
 * may be the failure itself.
 */
export function representativesIn(failures: readonly Failure[]): (failure: Failure) => Failure | undefined {
  const ownOf = (failure: Failure): LogContradiction | undefined =>
    causeAmong(failure.result?.contradictions ?? [], failure);
  const groups = Map.groupBy(failures, ownOf);
  const common: LogContradiction[] = [];
  for (const [name, group] of groups) {
    if (name === undefined) continue;
    group.sort(clearestFirst(kinds[name]));
    if (group.some(({ caseId }) => caseId !== group[0]!.caseId)) common.push(name);
  }
  return (failure) => {
    // A test can get a wrong offset without the requests that show the contradiction.
    const name = ownOf(failure) ?? (showsWrongOffset(failure) ? causeAmong(common, failure) : undefined);
    return name && groups.get(name)?.find(({ isListed }) => !isListed || failure.isListed);
  };
}

/** Finds the first of these contradictions that can have caused the failure. */
const causeAmong = (names: readonly LogContradiction[], failure: Failure): LogContradiction | undefined =>
  ofLogs.includes(failure.exchange?.api ?? '')
    ? names.find((name) => kinds[name].canCause(failure))
    : undefined;

/**
 * Orders failures by how clearly they show a contradiction. A contradiction that also fails a test without a
 * fault is not blamed on a fault.
 */
function clearestFirst({ rule }: Kind): (a: Failure, b: Failure) => number {
  return byKeys<Failure>([
    ({ isWrongLog }) => !isWrongLog,
    ({ verdict, consequence }) => verdict === 'warn' || isHarmless(consequence),
    ({ requirement }) => requirement !== rule,
    ({ trigger }) => trigger !== 'ordinary',
    severityOf,
  ]);
}
