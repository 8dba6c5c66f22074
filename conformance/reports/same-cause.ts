/**
 * Says whether two failed checks of one test show the same bug, so that a report has one entry for both.
 * Their order alone is no evidence. The *checker* compares, after every case, what was acknowledged with what
 * is served, so it may find a loss that the case has found too.
 */
import { consequences } from '../driver/checks/meaning.ts';
import { isAnswerKey } from '../judging/acknowledged/answers.ts';
import { consequenceOfCheck, isCutShort, showsWrongData } from '../judging/diagnosis/checks.ts';
import { changesNothing } from '../judging/diagnosis/dependence.ts';
import { wrongResponse } from '../judging/diagnosis/first-cause.ts';
import type { CaseResult, CheckResult } from '../judging/result.ts';
import { isOfChecker } from '../judging/verdict/data-checks.ts';
import { accountOf } from './account-text.ts';

/**
 * Whether a check that follows from `cause` belongs in its entry. It does if both are about one response, if
 * the test has gone on with a wrong value, without a refused change or without lost data, or if it could not
 * go on at all.
 */
export const explainsFollowUp = (cause: CheckResult, later: CheckResult): boolean =>
  isSameExchange(cause, later) ||
  cause.diag === wrongResponse ||
  cause.consequence === 'lost' ||
  (cause.consequence === 'error' && !changesNothing(cause.exchange?.api)) ||
  isCutShort(later);

const isSameExchange = ({ exchange: one }: CheckResult, { exchange: other }: CheckResult): boolean =>
  one?.response !== undefined && one.request === other?.request && one.response === other?.response;

/**
 * Finds the failed check of the case itself that shows what the checker of acknowledged data has found. Each
 * has its verdict, and reports show them as one failure.
 */
export const ownCheckFor = (ofChecker: CheckResult, result: CaseResult): CheckResult | undefined =>
  isOfChecker(ofChecker)
    ? result.checks.find(
        (own) => !isOfChecker(own) && !own.followUpOf && showsWrongData(own) && shows(own, ofChecker, result),
      )
    : undefined;

/**
 * Whether a check of the case is at least as severe as a check of the checker, and has seen the same
 * response or contradiction, or a loss in the same partition or group.
 */
function shows(own: CheckResult, ofChecker: CheckResult, result: CaseResult): boolean {
  if (isAnswerKey(ofChecker.key)) return own.req === ofChecker.req;
  // A lost topic explains what the case has seen.
  if (ofChecker.key === 'topic' || ofChecker.key === 'disputed') return false;
  if (rankOf(own) > rankOf(ofChecker)) return false;
  if (isSameExchange(own, ofChecker)) return true;

  const [one, other] = [own, ofChecker].map((check) =>
    accountOf(result, check.req, undefined, consequenceOfCheck(check)),
  );
  // Published results and those of early releases have no timelines.
  if (other === undefined) return own.consequence === ofChecker.consequence || own.consequence === 'lost';
  if (one?.about !== other.about) return false;
  const [oneMs, otherMs] = [one, other].map(
    ({ lines }) => lines.find(({ mark }) => mark === 'contradiction')?.atMs,
  );
  return own.consequence === 'lost' || (oneMs !== undefined && oneMs === otherMs);
}

const rankOf = (check: CheckResult): number => consequences.indexOf(consequenceOfCheck(check));
