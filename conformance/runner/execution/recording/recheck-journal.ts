/**
 * Rounds of faults depend on timing, and cannot be replayed. So for them `ktck recheck` judges the stored
 * journal of acknowledged data again, with the rules of today. The checks that the rounds have decided by
 * waiting stay as they are, like those of the final read.
 */
import type { CaseDefinition } from '../../../case.ts';
import { acknowledgedData } from '../../../judging/acknowledged/acknowledged-data.ts';
import { dataVerdict } from '../../../judging/acknowledged/data-verdict.ts';
import { journalFromBytes } from '../../../judging/acknowledged/stored-journal.ts';
import { unreadableKey } from '../../../judging/acknowledged/unreadable.ts';
import type { Claims } from '../../../judging/claims.ts';
import { isViolation } from '../../../judging/diagnosis/checks.ts';
import type { CaseResult, CheckResult } from '../../../judging/result.ts';
import { judge } from '../../../judging/verdict/attempt.ts';
import { withVerdict } from '../../../judging/verdict/change-result.ts';
import { asDataChecks, isOfChecker, withDataChecks } from '../../../judging/verdict/data-checks.ts';

/** Returns the result with the violations that the journal shows now, or the reason why it cannot. */
export function recheckJournal(
  recorded: CaseResult,
  bytes: Uint8Array,
  definition: CaseDefinition,
  claims: Claims,
): CaseResult | string {
  const violationsNow = checksIn(bytes, definition, claims)?.filter(isViolation);
  if (violationsNow === undefined) return 'the record cannot be read';

  // A stored check of the data stays only if today's rules come to the same outcome.
  const stays = (check: CheckResult): boolean => {
    if (!isOfChecker(check) || check.key === unreadableKey) return true;
    const ofRequirement = violationsNow.filter(({ req }) => req === check.req);
    return isViolation(check)
      ? ofRequirement.some(({ key }) => key === check.key)
      : ofRequirement.length === 0;
  };
  const checks = recorded.checks.filter(stays);
  const added = violationsNow.filter(
    ({ req }) => !checks.some((each) => isOfChecker(each) && each.req === req),
  );

  const result = recorded.knownFault ? recorded : withVerdict(recorded, recorded.verdict, {});
  const has = (verdict: string): boolean => checks.some((check) => check.verdict === verdict);
  if (result.verdict !== 'fail' || has('fail')) return withDataChecks({ ...result, checks }, added, {});

  // The stored failure is gone, so the verdict follows from the remaining checks.
  const otherwise = result.endedEarly || result.whyUnread ? 'inconclusive' : has('warn') ? 'warn' : 'pass';
  return withDataChecks(withVerdict(result, otherwise, { checks }), added, {});
}

function checksIn(bytes: Uint8Array, definition: CaseDefinition, claims: Claims): CheckResult[] | undefined {
  const stored = journalFromBytes(bytes);
  if (stored === undefined) return undefined;

  const { journal, session, isJudged } = stored;
  const acknowledged = acknowledgedData(journal, session, { isJudged, runsRounds: true });
  const { observations } = dataVerdict({ acknowledged, journal });
  return asDataChecks(judge(definition, { observations, counters: {} }, claims).checks);
}
