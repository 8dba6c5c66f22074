/**
 * Joins the verdict on the acknowledged data of an attempt to its result. The worse of the two stands.
 *
 * Shape   pure functions.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type CaseDefinition, type CaseFacts, isOwnCase } from '../../case.ts';
import type { Gap } from '../../driver/gaps.ts';
import { withoutSecrets } from '../../driver/security/secrets.ts';
import { hasFailed, isGone } from '../attempts.ts';
import { consequenceOfCheck } from '../diagnosis/checks.ts';
import type { CaseResult, CheckResult, Evidence, ReadBack } from '../result.ts';
import { caseName } from '../result.ts';
import { withVerdict } from './changed-verdict.ts';
import { faultBehind, withKnownFault } from './known-faults.ts';
import { withGaps } from './result-gaps.ts';

export interface DataFacts {
  /** See `Observed` in rule.ts. */
  readonly isLogChecked: boolean;
  /** Fetch has returned every record of the case afterwards. */
  readonly hasAllRecords?: boolean;
  readonly checks: readonly CheckResult[];
  readonly held: CaseResult['held'];
  readonly evidence: readonly Evidence[];
  readonly readBack: ReadBack | undefined;
  /** The kinds of faults that the runner has performed since the attempt began. */
  readonly faults?: readonly string[];
  readonly shown?: CaseResult['shown'];
  /** The parts of the check that were not done. */
  readonly gaps: readonly Gap[];
  /** Why the last read has left data undecided. */
  readonly whyUnread: string | undefined;
  /** Why no fault of a kind that the case has asked for could remove data. */
  readonly noEffect: string | undefined;
  /** Why a node did not start again. One of the cases whose data it had carries this. */
  readonly refusal?: { readonly message: string; readonly otherCases: number } | undefined;
  /** Its topics wait for the restart of the cluster. */
  readonly isPending: boolean;
  /** The address whose known bugs may explain a wrong answer in the journal. */
  readonly knownAs?: string;
}

const mark = '#acknowledged-';

/** Whether the check comes from the checker of acknowledged data, and not from the case. */
export const isOfChecker = ({ checkId }: CheckResult): boolean => checkId.includes(mark);

/** Whether the failed check shows lost or wrong records, or comes from the checker of acknowledged data. */
export const harmsRecords = (check: CheckResult): boolean =>
  check.verdict === 'fail' && (isOfChecker(check) || ['lost', 'records'].includes(consequenceOfCheck(check)));

/**
 * Marks checks as those of the checker of acknowledged data. A user's own case may lose data on purpose, so
 * it only warns unless it declares the requirement, or replays saved rounds.
 */
export const asDataChecks = (
  { id, checks: declared, isOpenEnded }: CaseFacts & Pick<CaseDefinition, 'isOpenEnded'>,
  checks: readonly CheckResult[],
): CheckResult[] =>
  checks.map((check) => ({
    ...check,
    checkId: check.checkId.replace('#', mark),
    verdict:
      check.verdict === 'fail' &&
      isOwnCase(id) &&
      !isOpenEnded &&
      !declared.includes(check.req as RequirementId)
        ? 'warn'
        : check.verdict,
  }));

const isFailed = ({ verdict }: CheckResult): boolean => verdict === 'fail';

/**
 * Reclassifies a loss that a check has inferred from an offset as a wrong offset. It is for cases whose
 * records are all still served.
 */
const asWrongOffset = (check: CheckResult): CheckResult =>
  check.consequence === 'lost' &&
  (check.difference?.kind === 'log-start' || check.exchange?.fieldName === 'offset')
    ? { ...check, consequence: 'offset' }
    : check;

/**
 * Merges the checks and evidence about acknowledged data into the result of a case. Wrong data makes it a
 * failure, a node that does not restart a crash, unread data inconclusive, and a fault without effect
 * untestable. For a user's own case, unread data and a failed restart do not change the verdict.
 */
export function withData(own: CaseResult, data: DataFacts | undefined): CaseResult {
  if (data === undefined) return own;
  const { evidence, readBack, faults, shown, whyUnread, noEffect, refusal, isPending } = data;

  // A user's own case may lose data on purpose.
  const isOwn = isOwnCase(own.caseId);
  const gaps = [...data.gaps];
  if (isPending)
    gaps.push({
      cause: 'time',
      text: 'the restart with its data, because the run ended before it',
      requirements: [],
    });
  if (isOwn && whyUnread)
    gaps.push({ cause: 'not-occurred', text: `the final read: ${whyUnread}`, requirements: [] });

  // The later output of a node contains the earlier one.
  const earlier = own.evidence.filter(
    ({ of }) => of === undefined || !evidence.some((each) => each.of === of),
  );
  const result = {
    ...withDataChecks(
      withGaps(data.hasAllRecords ? { ...own, checks: own.checks.map(asWrongOffset) } : own, gaps),
      data.checks,
      data.held,
    ),
    evidence: [...evidence, ...earlier],
    ...(readBack && { readBack }),
    ...(faults && { faults }),
    ...(shown && { shown }),
    ...(whyUnread && !isOwn && { whyUnread }),
  };

  if (refusal && !isOwn) return asFailedRestart(result, refusal);
  if (data.knownAs !== undefined && result.verdict === 'fail' && !result.whyUnread && !result.endedEarly)
    return withKnownFault(result, data.knownAs);
  if (hasFailed(result) || result.verdict === 'kit-fault' || result.verdict === 'harness-fault')
    return result;
  if (result.whyUnread !== undefined) return asUnread(result, result.whyUnread);
  if (!noEffect || result.verdict !== 'pass') return result;
  return withVerdict(result, 'untestable', { ending: { cause: 'declined' }, reason: noEffect });
}

/** Makes the result inconclusive because its data could not be read back. */
export function asUnread(result: CaseResult, reason: string): CaseResult {
  const unread = withVerdict(result, 'inconclusive', { ending: { cause: 'not-read' }, reason });
  return result.ending ? { ...unread, endedEarly: true } : unread;
}

/**
 * Appends checks of acknowledged data to a result, and updates its verdict. A known bug stays only if it
 * explains their failures too.
 */
export function withDataChecks(
  result: CaseResult,
  checks: readonly CheckResult[],
  held: CaseResult['held'],
): CaseResult {
  if (checks.length === 0) return result;

  const verdict = verdictWith(result, checks);
  const added = {
    checks: [...result.checks, ...checks],
    reqs: [...new Set([...result.reqs, ...checks.map(({ req }) => req)])],
    ...(verdict !== 'pass' && !checks.every(isFailed) && { held: { ...result.held, ...held } }),
  };

  const isRecorded = checks.filter(isFailed).every((check) => faultBehind(check, result));
  if (verdict === result.verdict && isRecorded) return { ...result, ...added };
  // Wrong data does not complete a case that had ended without a verdict.
  if (result.ending && verdict === 'fail') Object.assign(added, { endedEarly: true });
  return withVerdict(result, verdict, added);
}

/**
 * Returns the verdict of a result once these checks of acknowledged data are added. A crash or timeout stays.
 */
function verdictWith(result: CaseResult, checks: readonly CheckResult[]): CaseResult['verdict'] {
  const { verdict, reqs, reason } = result;
  if (checks.some(isFailed)) return isGone(result) ? verdict : 'fail';
  // Such a case leaves all its checks to the checker.
  const isOpen =
    verdict === 'inapplicable' &&
    reason === undefined &&
    checks.some((check) => check.verdict === 'pass' && reqs.includes(check.req));
  if (verdict !== 'pass' && !isOpen) return verdict;
  return checks.some((check) => check.verdict === 'warn') ? 'warn' : 'pass';
}

/** Turns the result into a crash, because a node did not start again with the data of the case. */
function asFailedRestart(
  result: CaseResult,
  { message, otherCases }: NonNullable<DataFacts['refusal']>,
): CaseResult {
  const whose =
    otherCases === 0 ? 'this case' : `this case and ${otherCases} more, any of which may be the cause`;
  const reason = withoutSecrets(`a node did not start again with the data of ${whose}: ${message}`);
  const unknown = otherCases > 0 && { suspects: [caseName(result.caseId, result.axes)] };
  return withVerdict(result, 'crash', {
    ending: { cause: 'node-gone', trigger: 'node-loss', ...unknown },
    reason,
  });
}
