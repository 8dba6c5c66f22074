/** The exit code of a run with its reason; see docs/verdicts.md. */

import { isOwnCase } from '../../../case.ts';
import { realLibrary } from '../../../testkit/emulated-clients/columns.ts';
import { hasFailed } from '../../attempts.ts';
import { type CaseResult, caseName } from '../../result.ts';
import { isolatedLeader, playsFault } from '../core-faults.ts';
import { isKnownFailure } from '../exit-code.ts';
import { isSkipped, provesClaim } from '../first-tests.ts';
import type { FeatureResult } from './features.ts';
import type { RunFacts } from './run-facts.ts';

export interface Demands {
  /** A skipped MUST leaves the run undecided. */
  readonly strict?: boolean;
  /** So does a run that has tested nothing. `strict` implies it, except in a shard. */
  readonly needsResult?: boolean;
}

export interface Exit {
  readonly exitCode: number;
  readonly exitReason?: string;
}

/** Returns the exit code of a run, and the reason for any code other than 0. */
export function exitOf(run: RunFacts, features: readonly FeatureResult[], demands: Demands): Exit {
  const { header, cases, summary: { leftOut } = {}, footer: { stoppedEarly } = {} } = run;
  const { strict = false, needsResult = strict && header?.invocation?.shard === undefined } = demands;

  const tests = (what: string, isOne: (result: CaseResult) => unknown): string | undefined => {
    const [first, ...more] = cases.filter((each) => !isKnownFailure(each) && isOne(each));
    const why = first && isSkipped(first) && first.reason ? `: ${first.reason}` : '';
    return (
      first &&
      `${caseName(first.caseId, first.axes)}${more[0] ? ` and ${more.length} more` : ''} ${what}${why}`
    );
  };

  const unmet = features.find(({ isUnmetClaim }) => isUnmetClaim);
  const unproven = header && leftOut?.cases.find((id) => provesClaim(id, header.subject.claims));
  const [wait] = leftOut?.openWaits ?? [];
  const unread = cases.find((each) => hasFailed(each) && each.claimedNotExercised && each.whyUnread);
  const isSkippedFailover = ({ caseId, verdict }: CaseResult): boolean =>
    caseId === 'guarantees/killed-leader' && verdict === 'untestable';
  const hasReplacedLeader = cases.some((each) => each.verdict === 'pass' && playsFault(each, isolatedLeader));
  const wantsRealClients = header?.invocation?.argv?.includes('--real-clients');

  // The first row with a reason decides.
  const rows: [code: number, reason: string | false | undefined][] = [
    [130, stoppedEarly === 'interrupted' && 'the run was interrupted'],
    [70, tests('hit a bug in ktck', ({ verdict, caseId }) => verdict === 'kit-fault' && !isOwnCase(caseId))],
    [70, tests('hit an error in your own case (--cases)', ({ verdict }) => verdict === 'kit-fault')],
    [1, tests('failed', (each) => hasFailed(each) && !each.isUnrecorded)],
    [1, unmet && `the feature ${unmet.feature?.id} is claimed, but ${unmet.reason}`],
    [2, tests('failed, but had not finished when the baseline was written', (each) => each.isUnrecorded)],
    [2, tests('ended with an error of the adapter', ({ verdict }) => verdict === 'harness-fault')],
    [2, tests('remained inconclusive', ({ verdict }) => verdict === 'inconclusive')],
    [
      2,
      unread &&
        `${caseName(unread.caseId, unread.axes)} has a known failure, but also unread data: ${unread.whyUnread}`,
    ],
    [2, tests('could not test what the subject claims', (each) => each.claimedNotExercised)],
    [
      2,
      strict &&
        tests('skipped a MUST (--strict)', (each) => each.verdict === 'untestable' && each.level === 'MUST'),
    ],
    [2, unproven && `${leftOut?.reason} ended before ${unproven}, the first test of a claimed feature`],
    [2, wait && `${leftOut?.reason} ended during a late wait: ${wait.test} ${wait.text}`],
    [3, tests('no longer failed as the baseline expects', ({ expectation }) => expectation === 'stale')],
    [
      2,
      leftOut?.requirements.includes('GUA-013') &&
        (tests('could not test a failover', isSkippedFailover) ??
          (!hasReplacedLeader && `${leftOut.reason} ended before any test of a failover had finished`)),
    ],
    [
      2,
      wantsRealClients &&
        !cases.some(({ vacuity }) => vacuity.got[realLibrary]) &&
        'no real client library ran',
    ],
    [2, stoppedEarly && `the run was stopped early: ${stoppedEarly}`],
    [2, needsResult && cases.every(isSkipped) && 'no selected case applies'],
  ];

  const [exitCode = 0, exitReason] = rows.find(([, reason]) => reason) ?? [];
  return { exitCode, ...(exitReason && { exitReason }) };
}
