/** Finds the known bugs of Apache Kafka in the results of a run, and words them for reports. */

import type { Header } from '../judging/report.ts';
import type { CaseResult, KnownBug } from '../judging/result.ts';
import { bugsMatching, bugsShownBy } from '../judging/verdict/known-bugs.ts';
import { withProblems } from '../judging/verdict/problems/problems.ts';

/** Returns the requirements that the bug violates. */
export const violatedBy = ({ failures }: KnownBug): string[] => [...new Set(failures.map(({ req }) => req))];

/** Returns the known bugs that explain these results, each once. */
export const knownBugsIn = (results: readonly CaseResult[]): KnownBug[] => [
  ...new Map(
    results
      .filter(({ knownFault }) => knownFault)
      .flatMap(bugsShownBy)
      .map((bug) => [bug.id, bug]),
  ).values(),
];

/** Whether the requirement is violated in these results, and only by known bugs. */
export function isViolatedByKnownBugs(id: string, results: readonly CaseResult[]): boolean {
  const violating = results.filter(({ checks }) =>
    checks.some(({ req, verdict }) => req === id && verdict === 'fail'),
  );
  return violating.length > 0 && violating.every(({ knownFault }) => knownFault !== undefined);
}

export const bugTitle = ({ id, title }: KnownBug): string => `${id}: ${title}`;

/** Returns one line for the steps, each piece of evidence, the cause and the releases. */
export const evidenceLines = ({ steps, evidence, cause, reproducedOn }: KnownBug): string[] => [
  ...(steps ? [`Steps: ${steps.join(' ')}`] : []),
  ...evidence.map(({ shows, source }) => `${shows} (${source})`),
  ...(cause ? [`Cause: ${cause.says} (${cause.source})`] : []),
  `Reproduced on Apache Kafka ${reproducedOn.join(', ')}.`,
];

/** Returns the result as an ordinary failure if a known bug explains it, so that it is printed like one. */
export function withoutKnownBugs(result: CaseResult): CaseResult {
  const { knownFault, shownFaults: _shown, ...rest } = result;
  return knownFault ? withProblems(rest) : result;
}

/**
 * Returns a sentence for each known bug whose signature a result has, on any subject. With `requirement`,
 * only the checks of this requirement count.
 */
export function signatureLines({ caseId, checks }: CaseResult, requirement?: string): string[] {
  const own = checks.filter(({ req }) => req === (requirement ?? req));
  return bugsMatching({ caseId, checks: own }).map(
    ({ id, title, since, until }) =>
      `${id} of Apache Kafka, from ${since} to before ${until}, has the same signature: ${title}.`,
  );
}

/** Says for which release of Apache Kafka the broker was taken, unless its address names that release. */
export function derivationText({ address, derivedFrom, claims }: Header['subject']): string | undefined {
  if (derivedFrom === undefined || address.startsWith('apache-kafka@')) return undefined;
  const { release, basis } = derivedFrom;
  if (basis === 'stated') return `The known bugs of Apache Kafka ${release} do not fail this run.`;

  return [
    `The broker is taken for Apache Kafka ${release}, because it has the same API versions and describes its settings in the same words.`,
    'Its known bugs fail the run only if they harm data.',
    `--derived-from ${release} accepts those too, and lets tests avoid them. --derived-from none accepts none.`,
    ...(claims.release === release
      ? []
      : [`It was tested by the rules of ${claims.release}; --release changes that.`]),
  ].join(' ');
}
