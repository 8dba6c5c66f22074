/**
 * Estimates how long each case takes, in milliseconds for all its tests together. The runner needs that to
 * begin with the longest cases, and to make shards of equal length.
 *
 * `durations.json` has the times of a run on real processes, and generate-durations.ts writes it. The
 * durations of any report can be used in its place.
 */
import type { CaseOutline } from '../case.ts';
import type { Report } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import recorded from './durations.json' with { type: 'json' };

export interface Durations {
  /** Returns the duration of a case. A case that is not known gets the median of the others. */
  of(caseId: string): number;
  /** The time to start and stop a node; by default that of Apache Kafka. */
  readonly nodeMs?: number;
}

/** Makes `Durations` of a table by case id, with the median for unknown cases. */
export function durationsIn(table: Readonly<Record<string, number>>): Durations {
  const known = new Map(Object.entries(table));
  const sorted = [...known.values()].sort((a, b) => a - b);
  const median = sorted[Math.floor(sorted.length / 2)] ?? 1;
  return { of: (caseId) => known.get(caseId) ?? median };
}

export const recordedDurations: Durations = durationsIn(recorded);

/**
 * On Apache Kafka, starting and stopping a node takes as much processor time as the cases of this many
 * milliseconds.
 */
const apacheNodeMs = 15_000;

/** Returns the duration of a case, with the start of its nodes if it has a cluster of its own. */
export function plannedMs(facts: CaseOutline, durations: Durations): number {
  const { destructive, sharesFaults, nodes = 1, controllers = 0 } = facts;
  const { nodeMs = apacheNodeMs } = durations;
  return durations.of(facts.id) + (destructive && !sharesFaults ? nodeMs * (nodes + controllers) : 0);
}

/** Returns the durations of the cases in a report. Cases that did not run there are as long as recorded. */
export const durationsOf = ({ cases }: Pick<Report, 'cases'>): Durations =>
  durationsIn({ ...recorded, ...durationsByCase(cases) });

const hasRun = ({ durationMs, checks }: CaseResult): boolean => durationMs > 0 || checks.length > 0;

/**
 * Sums the durations of the results by case id, in the order of the ids. Cases that did not run are left out.
 */
export function durationsByCase(cases: Report['cases']): Record<string, number> {
  const table: Record<string, number> = {};
  for (const { caseId, durationMs } of cases.filter(hasRun))
    table[caseId] = (table[caseId] ?? 0) + durationMs;
  return Object.fromEntries(Object.entries(table).sort(([a], [b]) => (a < b ? -1 : 1)));
}
