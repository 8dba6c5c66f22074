/**
 * Counts how many tests of the claimed release and profiles the subject has passed. This is the only score.
 *
 * The total does not depend on the results, the selection, or the APIs and features of the subject. It counts
 * tests and not requirements, because a requirement can become met when the one test that violates it is
 * skipped.
 */

import { type CaseOutline, isOwnCase } from '../case.ts';
import { countBy } from '../driver/count-by.ts';
import { isUndecided } from '../driver/gaps.ts';
import type { Report } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import { caseIndex } from '../runner/case-index.ts';
import { whyInapplicable } from '../runner/case-needs.ts';
import { directoryCases } from '../runner/other-subjects/directory-cases.ts';
import { valuesOf } from '../runner/parameters.ts';
import { counted } from './phrases.ts';

export interface Score {
  readonly passed: number;
  readonly total: number;
}

/** Returns the kit's own cases for this kind of subject. */
function casesFor(kind: string): readonly CaseOutline[] {
  if (kind === 'directory') return directoryCases({ findings: [] });
  const cases = { library: caseIndex.libraries, client: caseIndex.clients }[kind] ?? caseIndex.brokers;
  return cases.filter(({ id }) => !isOwnCase(id));
}

/** Whether the test has passed. One that has left a wrong answer undecided has not. */
const hasPassed = ({ verdict, endedEarly, gaps = [] }: CaseResult): boolean =>
  (verdict === 'pass' || (verdict === 'warn' && !endedEarly)) && !gaps.some(isUndecided);

/** Counts the tests that have passed, and those that a subject with all APIs and versions would have. */
export function scoreOf({ header, cases }: Pick<Report, 'header' | 'cases'>): Score {
  const { release, profiles, mode } = header.subject.claims;
  const passes = countBy(cases.filter(hasPassed), ({ caseId }) => caseId);

  const score = { passed: 0, total: 0 };
  for (const definition of casesFor(header.subject.kind)) {
    if (whyInapplicable(definition, { release, profiles }, mode === 'zk')) continue;
    const tests = valuesOf(definition, release);
    score.total += tests;
    // A run can have more variants of a random test than the suite has.
    score.passed += Math.min(tests, passes[definition.id] ?? 0);
  }
  return score;
}

/** Formats the score of a report, such as `412 of 1,730 tests`. */
export function scoreText(report: Report): string {
  const { passed, total } = scoreOf(report);
  return `${passed.toLocaleString('en')} of ${counted(total, 'test')}`;
}

/** Names what the score is about, such as `Kafka 4.3.1 (protocol, isr)`. */
export const claimText = ({ header: { subject } }: Report): string =>
  `Kafka ${subject.claims.release} (${subject.claims.profiles.join(', ')})`;

/** Formats the score with its claim, and with the flags and events that have kept tests from running. */
export const scoreLine = (report: Report, cuts: readonly string[]): string =>
  `${scoreText(report)} for ${claimText(report)}${cuts.length > 0 ? `, in a partial run (${cuts.join(', ')})` : ''}`;
