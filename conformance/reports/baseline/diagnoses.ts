/**
 * The codes by which baselines and `ktck diff` recognize a failure in another run.
 *
 * Shape   pure functions. A diagnosis has two parts: the matcher or the way in which the case ended, and what
 *         differed, such as `equals 3 UNKNOWN_TOPIC_OR_PARTITION`, `equals lost` or `closed Fetch`. It has no
 *         other values, because these may differ in every run.
 */
import { errorCodes, isErrorName } from '../../../spec/protocol/errors.ts';
import { isAboutData } from '../../driver/checks/consequences.ts';
import { endingCauses } from '../../driver/endings.ts';
import { grouped } from '../../driver/grouped.ts';
import { unreadableKey } from '../../judging/acknowledged/unreadable.ts';
import { topicPrefix } from '../../judging/diagnosis/check-names.ts';
import { isCutShort } from '../../judging/diagnosis/checks.ts';
import { type FailedChecks, failedChecksOf, isEarlyEnd } from '../../judging/diagnosis/named-checks.ts';
import type { CaseResult, CheckResult, Exchange, Verdict } from '../../judging/result.ts';
import { classifyResponse } from '../../judging/verdict/rule.ts';
import { causeTitle } from '../causes.ts';

export interface Failure {
  readonly requirement: string;
  readonly diagnosis: string;
  /** Not in the file: the further diagnoses that it stands for. */
  readonly pattern?: RegExp;
}

/** A failure of a result. */
export interface FoundFailure extends Failure {
  /** The case ended early, so any of its requirements may stand here. */
  readonly isEnding: boolean;
  readonly checks: FailedChecks;
  /** The API of each response that it is about. */
  readonly apis: readonly (string | undefined)[];
  /** Present if no check failed: why the case ended before it, in words. */
  readonly cause?: string;
}

/** Joins the requirement and the diagnosis into a text that identifies the failure. */
export const keyOf = ({ requirement, diagnosis }: Failure): string => `${requirement} ${diagnosis}`;

const endings: readonly string[] = ['crash', 'timeout', 'inconclusive'] satisfies Verdict[];

/**
 * The failures of a result that a baseline may hold: everything that makes the exit code 1 or 2, except
 * faults of ktck, of adapters and of the machine.
 */
export function failuresOf(result: CaseResult): FoundFailure[] {
  const { verdict, checks, reqs, ending } = result;
  if (ending?.cause === 'machine') return [];
  const isOfChecks = verdict === 'fail' || ending?.cause === 'not-repeated';
  const failed = checks.filter((check) =>
    isOfChecks ? check.verdict === verdict : endings.includes(verdict) && isWrongAnswer(check),
  );
  const found = [...grouped(failed, (check) => keyOf(failureOf(check))).values()].map((alike) => ({
    ...failureOf(alike.at(-1)!),
    checks: failedChecksOf(result, alike),
    apis: alike.map(({ exchange }) => exchange?.api),
    ...(alike.every(isEarlyEnd) && {
      cause: causeText(alike[0]!.diag, alike[0]!.exchange, alike[0]!.message),
    }),
  }));

  const hasEnded = endings.includes(verdict) || ending?.cause === 'too-little-evidence';
  if ((isOfChecks && found.length > 0) || !hasEnded) return [...found, ...unreadDataOf(result)];

  const diagnosis = verdict === 'inconclusive' && ending ? `${verdict} ${ending.cause}` : verdict;
  const whole = { requirement: reqs[0]!, diagnosis, isEnding: true, checks: {} };
  return [{ ...whole, apis: [result.exchange?.api], cause: causeOfVerdict(result) }, ...found];
}

/**
 * Whether the failed check shows a wrong response. The end of a broker explains missing responses, but no
 * wrong ones.
 */
const isWrongAnswer = (check: CheckResult): boolean =>
  check.verdict === 'fail' &&
  (isAboutData(check.consequence) || (check.difference !== undefined && classifyResponse(check) === 'wrong'));

export const unreadDiagnosis = 'inconclusive not-read';

/** Returns a further failure if a failed case could not read its data back. That needs a row of its own. */
function unreadDataOf({ verdict, whyUnread, reqs }: CaseResult): FoundFailure[] {
  if (verdict !== 'fail' || whyUnread === undefined) return [];
  const failure = { requirement: reqs[0]!, diagnosis: unreadDiagnosis };
  return [{ ...failure, isEnding: true, checks: {}, apis: [undefined], cause: whyUnread }];
}

/** Says why a case has ended early, without the names of topics. */
export const causeText = (code: string | undefined, exchange: Exchange | undefined, otherwise = ''): string =>
  causeTitle(code === 'no-topic' ? 'refused' : code, exchange) ?? otherwise.replace(topicPrefix, '…');

/** Why a case has neither passed nor failed a check. */
export const causeOfVerdict = ({ verdict, ending, exchange, reason = verdict }: CaseResult): string =>
  causeText(ending?.cause, exchange, reason);

/** The fields of a check that decide its diagnosis. */
export type DiagnosedCheck = Pick<
  CheckResult,
  'checkId' | 'req' | 'diag' | 'actual' | 'consequence' | 'difference' | 'key' | 'exchange'
>;

/** Converts a failed check into the requirement and diagnosis that a baseline stores. */
export function failureOf(check: DiagnosedCheck): Omit<FoundFailure, 'checks' | 'apis'> {
  const { req: requirement, diag, actual, consequence, difference } = check;
  const hasCode =
    (diag === 'is-error' || diag === 'is-one-of-errors') &&
    (difference ? isErrorName(difference.actual) : actual !== 'undefined');
  const diagnosis =
    consequence === undefined ? `${diag}${hasCode ? ` ${actual}` : ''}` : `${diag} ${whatDiffered(check)}`;
  return { requirement, diagnosis, isEnding: isCutShort(check) };
}

/** From the worst. A row with one of these also covers the milder ones. */
const grades: readonly string[] = ['lost', 'records', 'value'];

/** Returns the second part of a diagnosis: the error code, the API, `lost`, `records` or `value`. */
function whatDiffered(check: DiagnosedCheck): string {
  const { diag, consequence, difference, exchange } = check;
  if (check.key === unreadableKey) return unreadableKey;
  if (difference?.kind === 'error' && isErrorName(difference.actual))
    return `${errorCodes[difference.actual]} ${difference.actual}`;
  if (consequence === 'lost' || consequence === 'records') return consequence;
  return isCutShort(check) && diag !== 'timed-out' && exchange ? exchange.api : 'value';
}

/** Splits a diagnosis into its first word, which says how the check compared, and what has differed. */
function partsOf({ diagnosis }: Failure): { how: string; what: string } {
  const [how = '', ...rest] = diagnosis.split(' ');
  return { how, what: rest.join(' ') };
}

/**
 * Rewords the diagnosis for people. `hasDiagnosis` ignores the name of a matcher, so an ordinary word can
 * take its place.
 */
export function inWords(failure: FoundFailure): Failure {
  const { requirement, diagnosis, isEnding } = failure;
  const { what } = partsOf(failure);
  if (isEnding || isCause(failure) || what === '') return { requirement, diagnosis };
  if (what === 'lost' || what === unreadableKey) return { requirement, diagnosis: `records ${what}` };
  return { requirement, diagnosis: `${grades.includes(what) ? 'wrong' : 'got'} ${what}` };
}

/** Whether the row has the diagnosis of the failure. A check may change its matcher. */
export function hasDiagnosis(row: Failure, failure: FoundFailure): boolean {
  if (row.diagnosis === failure.diagnosis || row.pattern?.test(failure.diagnosis)) return true;
  const [known, found] = [partsOf(row), partsOf(failure)];
  if (failure.isEnding || found.what === '') return false;
  return (
    known.what === found.what ||
    (grades.includes(known.what) && grades.indexOf(found.what) > grades.indexOf(known.what))
  );
}

/** Whether the failure has lost or wrong records that the row does not mention. */
export function isWorseThan(row: Failure, failure: Failure): boolean {
  const [known, found] = [partsOf(row).what, partsOf(failure).what];
  return !row.pattern && known !== 'lost' && known !== found && (found === 'lost' || found === 'records');
}

/** Whether the failure is about acknowledged records that stay unreadable. */
export const isOfUnreadable = (failure: Failure): boolean => partsOf(failure).what === unreadableKey;

/** Whether the row is about a wait that has timed out. */
export const isOfWait = (row: Failure): boolean => partsOf(row).how === 'timed-out';

/**
 * Whether the row is about a verdict other than `fail`. Its requirement is just the first one of the case.
 */
export const isOfVerdict = (row: Failure): boolean => [...endings, 'untestable'].includes(partsOf(row).how);

/** Whether the row is about a case that could not be decided. */
export const isOfPreparation = (row: Failure): boolean =>
  ['inconclusive', 'untestable'].includes(partsOf(row).how);

/** Whether the row is about a response that ended its case, such as `closed Fetch`. */
export const isCause = (row: Failure): boolean =>
  endingCauses.unexpected.some((cause) => cause === partsOf(row).how);
