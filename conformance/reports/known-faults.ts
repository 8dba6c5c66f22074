/** What reports say about the recorded faults of Apache Kafka. */
import type { CaseResult, KnownFault } from '../result.ts';

/** The requirements that the fault violates. */
export const violatedBy = ({ failures }: KnownFault): string[] => [
  ...new Set(failures.map(({ req }) => req)),
];

/** The faults that these results show, each once. */
export const faultsIn = (results: readonly CaseResult[]): KnownFault[] => [
  ...new Map(
    results.flatMap(({ knownFault }) => (knownFault ? [[knownFault.id, knownFault] as const] : [])),
  ).values(),
];

/** Whether the requirement is violated in these results, and only by known bugs. */
export function isViolatedByKnownFaults(id: string, results: readonly CaseResult[]): boolean {
  const violating = results.filter(({ checks }) =>
    checks.some(({ req, verdict }) => req === id && verdict === 'fail'),
  );
  return violating.length > 0 && violating.every(({ knownFault }) => knownFault !== undefined);
}

/** Its id and title in one line. */
export const faultTitle = ({ id, title }: KnownFault): string => `${id}: ${title}`;

/** One line for each piece of evidence, and one for the releases. */
export const evidenceLines = ({ evidence, reproducedOn }: KnownFault): string[] => [
  ...evidence.map(({ shows, source }) => `${shows} (${source})`),
  `Reproduced on Apache Kafka ${reproducedOn.join(', ')}.`,
];
