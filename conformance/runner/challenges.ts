/**
 * Disagreements with verdicts, as they are filed in spec/challenges.json. A report shows those about its
 * failures.
 *
 * Source  spec/schemas/challenge.schema.json
 */
import filed from '../../spec/challenges.json' with { type: 'json' };
import type { Challenge } from '../judging/report.ts';
import type { CaseResult, CheckResult } from '../judging/result.ts';

/** The challenges about failed checks of these results. */
export const challengesTo = (
  results: readonly CaseResult[],
  all: readonly Challenge[] = filed,
): readonly Challenge[] =>
  all.filter((challenge) =>
    results.some(({ caseId, checks }) => checks.some((check) => isAbout(challenge, caseId, check))),
  );

/** Whether the challenge disputes this check. */
export const isAbout = (
  { requirement, cases }: Challenge,
  caseId: string,
  { req, verdict }: Pick<CheckResult, 'req' | 'verdict'>,
): boolean =>
  req === requirement && (verdict === 'fail' || verdict === 'warn') && (cases?.includes(caseId) ?? true);

/** Describes a dispute in one line, with its state and grounds. */
export const challengeText = ({ id, grounds, ruling }: Challenge): string =>
  `Dispute ${id} (${ruling?.outcome ?? 'open'}): ${grounds}`;
