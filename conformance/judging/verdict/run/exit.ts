/** The exit code of a run with its reason. docs/verdicts.md is generated from the table in this file. */

import { isOwnCase } from '../../../case.ts';
import { hasFailed } from '../../attempts.ts';
import { type CaseResult, caseName, restartTest } from '../../result.ts';
import { dataRule, harmsData } from '../data-rule.ts';
import { isKnownFailure } from '../exit-code.ts';
import { isSkipped } from '../first-tests.ts';
import { preventsPass } from '../gap-rules.ts';
import { hasOpenAnswer, ownResult } from '../open-answers.ts';
import type { FeatureResult } from './features.ts';
import type { RunFacts } from './run-facts.ts';
import { gapsOfRun } from './run-gaps.ts';

export interface Demands {
  /** A skipped MUST leaves the run undecided. */
  readonly strict?: boolean;
  /** So does a run that has tested nothing, by default unless it is a shard. */
  readonly needsResult?: boolean;
}

export interface Exit {
  readonly exitCode: number;
  readonly exitReason?: string;
}

interface Judged extends RunFacts, Required<Demands> {
  readonly features: readonly FeatureResult[];
}

interface ExitRule {
  readonly code: number;
  /** The condition, for people. */
  readonly when: string;
  /** Returns the reason if the rule applies to the run. */
  reasonIn(run: Judged): string | false | undefined;
}

/** Names the first of these tests and counts the others, followed by what they have done. */
function sentenceOn([first, ...more]: readonly CaseResult[], what: string): string | undefined {
  return first && `${caseName(first.caseId, first.axes)}${more[0] ? ` and ${more.length} more` : ''} ${what}`;
}

/** Makes the reason of a rule that applies if there is such a test, other than a known failure. */
const tests =
  (what: string, isOne: (result: CaseResult, run: Judged) => unknown): ExitRule['reasonIn'] =>
  (run) => {
    const found = run.cases.filter((each) => !isKnownFailure(each) && isOne(each, run));
    const why = found[0] && isSkipped(found[0]) && found[0].reason ? `: ${found[0].reason}` : '';
    return sentenceOn(found, `${what}${why}`);
  };

/** Names the tests that have seen lost or changed data, and a known bug that the user could accept. */
function harmedData({ header, cases }: Judged): string | undefined {
  const found = cases.filter(
    (each) =>
      !isKnownFailure(each) &&
      each.checks.some(
        (check) =>
          harmsData(check) && !each.explanations?.some(({ requirement }) => requirement === check.req),
      ),
  );
  const { basis, release } = header?.subject.derivedFrom ?? {};
  const bug = basis === 'apis' && found[0]?.shownFaults?.[0];
  const advice = bug
    ? `, as in the known bug ${bug.id} of Apache Kafka ${release}; to accept it, pass --derived-from ${release}`
    : '';
  return sentenceOn(found, `found lost or changed data${advice}`);
}

/**
 * Names the tests whose data was not read back, unless the baseline lists just that, or the test has met a
 * known bug of a release that the user has named.
 */
function unreadData({ header, cases }: Judged): string | undefined {
  const isGuessed = header?.subject.derivedFrom?.basis === 'apis';
  const isAccepted = ({ knownFault, explanations = [] }: CaseResult): boolean =>
    (knownFault !== undefined && !isGuessed) || explanations.some(({ outcome }) => outcome === 'unread');
  const found = cases.filter((each) => each.whyUnread && !isAccepted(each));
  return sentenceOn(found, `could not read its data back: ${found[0]?.whyUnread}`);
}

function unmetClaim({ features }: Judged): string | undefined {
  const unmet = features.find(({ isUnmetClaim }) => isUnmetClaim);
  return unmet && `the feature ${unmet.feature?.id} is claimed, but ${unmet.reason}`;
}

function missingEvidence(run: Judged): string | undefined {
  const [first, ...more] = gapsOfRun(run).filter(preventsPass);
  return first && `${first.text}${more[0] ? ` (and ${more.length} more)` : ''}`;
}

/** The first rule that applies decides. Without one the run passes. */
export const exitRules: readonly ExitRule[] = [
  {
    code: 130,
    when: 'The run was interrupted. The report contains the tests that had finished.',
    reasonIn: ({ footer }) => footer?.stoppedEarly === 'interrupted' && 'the run was interrupted',
  },
  { ...dataRule.harmed, reasonIn: harmedData },
  {
    code: 70,
    when: 'ktck has a bug.',
    reasonIn: tests(
      'hit a bug in ktck',
      ({ verdict, caseId }) => verdict === 'kit-fault' && !isOwnCase(caseId),
    ),
  },
  {
    code: 70,
    when: 'One of your own cases threw an error.',
    reasonIn: tests('hit an error in your own case (--cases)', ({ verdict }) => verdict === 'kit-fault'),
  },
  {
    code: 1,
    when: 'A test failed, and neither your `--baseline` file nor a known bug of Apache Kafka explains that.',
    reasonIn: tests('failed', hasFailed),
  },
  {
    code: 1,
    when: 'The broker lacks a feature that you have listed in `claims.features`.',
    reasonIn: unmetClaim,
  },
  {
    code: 2,
    when: 'The adapter that controls the broker failed.',
    reasonIn: tests('ended with an error of the adapter', ({ verdict }) => verdict === 'harness-fault'),
  },
  { ...dataRule.unread, reasonIn: unreadData },
  {
    code: 2,
    when: 'A test was `inconclusive`.',
    reasonIn: tests(
      'remained inconclusive',
      (each) => each.verdict === 'inconclusive' && !hasOpenAnswer(each),
    ),
  },
  {
    code: 2,
    when: 'A [gap](#gaps) is a wrong answer that was not decided, or concerns evidence that the run requires.',
    reasonIn: missingEvidence,
  },
  {
    code: 2,
    when: 'You passed `--strict`, and a test of a MUST requirement was `untestable`.',
    reasonIn: tests(
      'skipped a MUST (--strict)',
      (each, { strict }) => strict && ownResult(each).verdict === 'untestable' && each.level === 'MUST',
    ),
  },
  {
    code: 3,
    when: 'A failure that your baseline lists no longer occurs, so the file needs an update.',
    reasonIn: ({ cases }) =>
      sentenceOn(
        cases.filter(({ expectation }) => expectation === 'stale'),
        'no longer failed as the baseline expects',
      ),
  },
  {
    code: 2,
    when: 'The run stopped early, for example because the broker was gone or the disk was full.',
    reasonIn: ({ footer }) => footer?.stoppedEarly && `the run was stopped early: ${footer.stoppedEarly}`,
  },
  {
    ...dataRule.untested,
    reasonIn: ({ needsResult, cases }) =>
      needsResult &&
      cases.every((each) => isSkipped(each) || each.caseId === restartTest) &&
      'no selected case applies',
  },
];

/** Returns the exit code of a run, and the reason for any code other than 0. */
export function exitOf(run: RunFacts, features: readonly FeatureResult[], demands: Demands): Exit {
  const { strict = false, needsResult = run.header?.invocation?.shard === undefined } = demands;
  const judged: Judged = { ...run, features, strict, needsResult };

  for (const { code, reasonIn } of exitRules) {
    const exitReason = reasonIn(judged);
    if (exitReason) return { exitCode: code, exitReason };
  }
  return { exitCode: 0 };
}

type Answer = 'passed' | 'failed' | 'undecided';

/** Returns the answer of a run in one word. An outdated baseline is no failure of the subject. */
export function answerOf(exitCode: number): Answer {
  if (exitCode === 0 || exitCode === 3) return 'passed';
  return exitCode === 1 ? 'failed' : 'undecided';
}
