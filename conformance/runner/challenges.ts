/**
 * A user who thinks that a verdict is wrong can file a dispute in spec/challenges.json, in the format of
 * spec/schemas/challenge.schema.json. This file finds the disputes about the failures of a run, so that its
 * report can show them.
 */
import filed from '../../spec/challenges.json' with { type: 'json' };
import type { Challenge } from '../judging/report.ts';
import type { CaseResult, CheckResult } from '../judging/result.ts';

/** Returns the disputes about failed checks of these results. */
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
