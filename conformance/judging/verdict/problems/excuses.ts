/**
 * The excuses that accept a problem, each with the kinds that it can accept and the evidence that it needs.
 *
 * Shape   pure functions. An excuse accepts one problem and never a test, and it deletes nothing.
 *         docs/verdicts.md is generated from the table.
 */

import type { Derivation } from '../../../driver/subject/apache-release.ts';
import { attemptsOf, hasVerdict } from '../../attempts.ts';
import { type Baseline, explanationOf, listable, rowFor } from '../../baseline.ts';
import { type Acceptance, isOutcome, type Problem, type ProblemKind } from '../../problem.ts';
import type { CaseResult } from '../../result.ts';
import { bugCausing, bugsShownBy } from '../known-bugs.ts';
import { staysUndecided } from '../rule.ts';
import type { FoundProblem } from './problems.ts';

/** What the user has told the run to accept. */
export interface Accepted {
  readonly baseline?: Baseline | undefined;
  /** Whether the user has named the release of Apache Kafka, or ktck has only recognised it. */
  readonly basis?: Derivation['basis'] | undefined;
}

interface ExcuseRule {
  readonly kinds: readonly ProblemKind[];
  /** The evidence, for people. */
  readonly needs: string;
  accept(found: FoundProblem, result: CaseResult, accepted: Accepted): Acceptance | false | undefined;
}

/** The first one that accepts a problem is recorded with it. */
export const excuses: Readonly<Record<Acceptance['by'], ExcuseRule>> = {
  retry: {
    kinds: ['unconfirmed', 'undecided', 'machine', 'crash'],
    needs:
      'A delay explains it, and [another attempt](#retries) has decided the test. Of crashes it accepts only a hang.',
    accept: (found, result) => isClearedByRetry(found, result) && { by: 'retry' },
  },
  machine: {
    kinds: ['unconfirmed'],
    needs: 'ktck has seen a full disk or its own thread blocked. The problem `machine` stays.',
    accept: ({ attempt }) => attempt.ending?.cause === 'machine' && { by: 'machine' },
  },
  neighbour: {
    kinds: ['unconfirmed'],
    needs: 'Another test has ended the broker, and has the problem `crash`. This test stays `undecided`.',
    accept: ({ attempt }) => attempt.ending?.cause === 'neighbour' && { by: 'neighbour' },
  },
  'known-bug': {
    kinds: ['data', 'violation', 'unread', 'wrong-answer'],
    needs: 'The test shows the signature of a [known bug](#known-bugs-of-apache-kafka) of the release.',
    accept: acceptKnownBug,
  },
  baseline: {
    kinds: ['data', 'violation', 'crash', 'unread', 'unconfirmed', 'undecided', 'wrong-answer', 'overdue'],
    needs: 'A row of your [baseline](guides/run-in-ci.md#known-failures) has recorded this problem.',
    accept: ({ problem }, result, { baseline }) => {
      const row = baseline && rowFor(baseline, problem, listable(result));
      return row && { by: 'baseline', row: explanationOf(row) };
    },
  },
};

/** Whether a row of a baseline can record the problem. */
export const isListable = ({ kind, requirement }: Problem): boolean =>
  excuses.baseline.kinds.includes(kind) && (requirement !== undefined || isOutcome(kind));

/** Finds the excuse that accepts a problem of a test. */
export function excuseFor(
  found: FoundProblem,
  result: CaseResult,
  accepted: Accepted,
): Acceptance | undefined {
  for (const { kinds, accept } of Object.values(excuses)) {
    const acceptance = kinds.includes(found.problem.kind) && accept(found, result, accepted);
    if (acceptance) return acceptance;
  }
  return undefined;
}

/**
 * Whether the problem is that of an attempt which the result does not show, a delay explains it, and another
 * attempt has decided the test or has found that it does not apply.
 */
function isClearedByRetry({ problem, attempt }: FoundProblem, result: CaseResult): boolean {
  if (attempt === result || attempt.verdict === 'crash' || attempt.ending?.isRace) return false;
  if (problem.kind === 'undecided' && staysUndecided(attempt)) return false;

  const isSkipped = result.verdict === 'inapplicable' || result.verdict === 'untestable';
  return isSkipped || attemptsOf(result).some((other) => other !== attempt && hasVerdict(other));
}

/**
 * Accepts a violation whose checks all have the signature of a known bug. What a test could not read or judge
 * is accepted only if known bugs explain all its failures.
 */
function acceptKnownBug(
  { problem, checks }: FoundProblem,
  result: CaseResult,
  { basis }: Accepted,
): Acceptance | undefined {
  // A test that harms data has a `knownFault` only if the user has named the release.
  const isNamed = basis === 'stated' || (basis === undefined && result.knownFault !== undefined);
  if (!isNamed && (problem.kind === 'data' || problem.kind === 'unread')) return undefined;

  const bugs = checks.map((check) => bugCausing(check, bugsShownBy(result)));
  const bug = checks.length === 0 ? result.knownFault : bugs.every(Boolean) ? bugs[0] : undefined;
  return bug && { by: 'known-bug', bug: bug.id };
}
