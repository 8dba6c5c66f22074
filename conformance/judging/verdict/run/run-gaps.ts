/** Collects the gaps of a whole run: those of its tests, and the evidence that the run as a whole lacks. */
import type { Gap } from '../../../driver/gaps.ts';
import { realLibrary } from '../../../testkit/emulated-clients/columns.ts';
import { failedChecks } from '../../attempts.ts';
import { type CaseResult, caseName } from '../../result.ts';
import { coreFaults, missingEffects, playsFault } from '../core-faults.ts';
import { isKnownFailure } from '../exit-code.ts';
import { isSkipped, provesClaim } from '../first-tests.ts';
import { enforcedMustsOf } from '../open-answers.ts';
import type { RunFacts } from './run-facts.ts';

/** The requirement that promises a new leader, and its case. */
const failover = { requirement: 'GUA-013', caseId: 'guarantees/killed-leader' } as const;

const required = (cause: Gap['cause'], text: string, ids: readonly string[] = []): Gap => ({
  cause,
  text,
  requirements: ids,
  isRequired: true,
});

/**
 * Returns the required gaps of a test, each with its name. A known failure explains what its test could not
 * do.
 */
function requiredGapsOf(result: CaseResult): Gap[] {
  const { caseId, axes, gaps = [] } = result;
  return gaps
    .filter(({ isRequired }) => isRequired && !isKnownFailure(result))
    .map((gap) => ({ ...gap, text: `${caseName(caseId, axes)} has no verdict: ${gap.text}` }));
}

/** Returns the other gaps of the tests that concern an enforced MUST which no test has failed. */
function gapsOfParts({ header, cases }: RunFacts): Gap[] {
  // A known bug of Apache Kafka explains only the failures that have its signature.
  const failing = cases.filter(({ knownFault }) => !knownFault);
  const failed = new Set(failing.flatMap(failedChecks).map(({ req }) => req));
  const isOpen = (gap: Gap): boolean =>
    enforcedMustsOf(gap, header?.subject.claims).some((id) => !failed.has(id));
  return cases
    .filter(
      ({ knownFault, explanations }) =>
        !knownFault && !explanations?.some(({ outcome }) => outcome === 'undecided'),
    )
    .flatMap(({ caseId, axes, gaps = [] }) =>
      gaps
        .filter((gap) => !gap.isRequired && isOpen(gap))
        .map((gap) => ({ ...gap, text: `${caseName(caseId, axes)} has left open ${gap.text}` })),
    );
}

/** Returns what the end of the budget has left open: first tests of claimed features, and overdue states. */
function gapsOfBudget({ header, summary: { leftOut } = {} }: RunFacts): Gap[] {
  if (leftOut === undefined) return [];
  const { reason, cases, openWaits = [] } = leftOut;
  const unproven = cases.filter((id) => header && provesClaim(id, header.subject.claims));
  return [
    ...unproven.map((id) =>
      required('time', `${reason} ended before ${id}, the first test of a claimed feature`),
    ),
    ...openWaits.map(
      (wait): Gap => ({
        cause: 'undecided',
        text: `${reason} ended while something was overdue: ${wait.test} ${wait.text}`,
        requirements: wait.requirements,
      }),
    ),
  ];
}

const testsFailover = (result: CaseResult): boolean =>
  result.caseId === failover.caseId ||
  coreFaults.some((fault) => fault.shows.effect === 'failover' && playsFault(result, fault));

/** A leader that stops cleanly hands its partitions over, so the cluster need not notice any loss. */
const isHandOver = (fault: string | undefined): boolean => fault === 'restart';

const testsHandOver = (result: CaseResult): boolean =>
  coreFaults.some((fault) => fault.shows.faults?.every(isHandOver) && playsFault(result, fault));

/**
 * Returns a gap if the run was to test a failover, and no test has shown one. A hand-over suffices only for
 * the test of a clean stop. A known failure of such a test explains the gap. In a shard only the budget
 * counts, because another shard may show the failover.
 */
function gapOfFailover({ header, cases, summary: { leftOut } = {} }: RunFacts): Gap[] {
  const failovers = cases.flatMap(({ shown = [] }) => shown.filter(({ effect }) => effect === 'failover'));
  const { requirement, caseId } = failover;
  const isExplained = cases
    .filter(isKnownFailure)
    .some((each) => testsFailover(each) || failedChecks(each).some(({ req }) => req === requirement));
  if (isExplained || failovers.some(({ fault }) => !isHandOver(fault))) return [];

  if (leftOut?.cases.includes(caseId) || leftOut?.requirements.includes(requirement)) {
    const skipped = cases.find((each) => each.caseId === caseId && each.verdict === 'untestable');
    const why = skipped ? `; ${caseId} was skipped: ${skipped.reason}` : '';
    return [
      required('time', `${leftOut.reason} ended before any test had shown a failover${why}`, [requirement]),
    ];
  }

  const tried = cases.find(
    (each) => testsFailover(each) && !isSkipped(each) && !(failovers[0] && testsHandOver(each)),
  );
  if (tried === undefined || header?.invocation?.shard !== undefined) return [];
  const text = `no test has shown a failover: in ${caseName(tried.caseId, tried.axes)}, ${missingEffects.failover}`;
  return [required('not-occurred', text, [requirement])];
}

function gapOfRealClients({ header, cases }: RunFacts): Gap[] {
  if (!header?.invocation?.argv?.includes('--real-clients')) return [];
  const hasRun = cases.some(({ vacuity }) => vacuity.got[realLibrary]);
  return hasRun ? [] : [required('not-offered', 'no real client library ran')];
}

/**
 * Returns the gaps of the run. The text of each is a sentence that can stand as the reason for exit code 2.
 */
export const gapsOfRun = (run: RunFacts): Gap[] => [
  ...run.cases.flatMap(requiredGapsOf),
  ...gapsOfParts(run),
  ...gapsOfBudget(run),
  ...gapOfFailover(run),
  ...gapOfRealClients(run),
];
