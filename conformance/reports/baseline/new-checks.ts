/** Tells the checks that make a failure new from those that the baseline has recorded for the same test. */
import { consequenceOfCheck } from '../../judging/diagnosis/checks.ts';
import { type FailedChecks, hasWorsened, nameOfCheck } from '../../judging/diagnosis/named-checks.ts';
import type { CaseResult, CheckResult } from '../../judging/result.ts';
import { type Failure, failureOf, keyOf } from './diagnoses.ts';

/**
 * Returns the checks of a result, with `isNew` on those that show the failures which the baseline lacks. If
 * such a failure has a check that is not in `recorded`, has become worse or shows a new kind of loss, only
 * such checks are new.
 */
export function withNewChecks(
  result: CaseResult,
  failures: readonly Failure[],
  recorded: FailedChecks,
  newLossKinds: readonly string[],
): CheckResult[] {
  const isUnrecorded = (check: CheckResult): boolean => {
    if (check.lossKind && newLossKinds.includes(check.lossKind)) return true;
    const name = nameOfCheck(result, check);
    return !(name in recorded) || hasWorsened(recorded, { [name]: consequenceOfCheck(check) });
  };
  const added = failures.flatMap((failure) => {
    const own = result.checks.filter(
      (check) => check.verdict === 'fail' && keyOf(failureOf(check)) === keyOf(failure),
    );
    return own.some(isUnrecorded) ? own.filter(isUnrecorded) : own;
  });
  return result.checks.map((each) => {
    const { isNew: _ofEarlierComparison, ...check } = each;
    return added.includes(each) ? { ...check, isNew: true } : check;
  });
}
