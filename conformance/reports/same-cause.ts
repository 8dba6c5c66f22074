/**
 * A case and the checker of acknowledged data may both report one loss. Each has its verdict, and reports
 * show them as one failure.
 */
import { isAnswerKey } from '../judging/acknowledged/answers.ts';
import { showsWrongData } from '../judging/diagnosis/checks.ts';
import type { CaseResult, CheckResult } from '../judging/result.ts';
import { isOfChecker } from '../judging/verdict/data.ts';

/** The failed check of the case itself that shows what the checker has found. */
export const ownCheckFor = (finding: CheckResult, { checks }: CaseResult): CheckResult | undefined =>
  isOfChecker(finding)
    ? checks.find((own) => !isOfChecker(own) && !own.followUpOf && showsWrongData(own) && shows(own, finding))
    : undefined;

/** Whether a check of the case shows the same fault as a finding of the checker of acknowledged data. */
function shows(own: CheckResult, { req, key, consequence }: CheckResult): boolean {
  if (isAnswerKey(key)) return own.req === req;
  // A lost topic explains what the case has seen.
  if (key === 'topic' || key === 'disputed') return false;
  // A case calls a lost commit a wrong offset, which ranks below many small faults.
  if (consequence === 'lost' && own.consequence !== 'lost') return false;
  return own.exchange?.api === 'OffsetFetch' ? key === 'commit' || key === 'outcome' : key !== 'commit';
}
