/**
 * Describes each known bug of Apache Kafka in full, for `ktck explain`, `ktck repro` and the list of bugs.
 *
 * Source  spec/known-faults.json; spec/schemas/result.schema.json describes its fields.
 */
import recorded from '../../spec/known-faults.json' with { type: 'json' };
import { asTyped } from '../driver/as-typed.ts';
import type { KnownBug } from '../judging/result.ts';

/** A known bug with all that a ticket needs. Stored reports may have only the fields of `KnownBug`. */
export interface BugEntry extends KnownBug {
  readonly symptom: string;
  readonly condition: string;
  readonly harm: string;
  readonly status: string;
  readonly statusNote?: string;
  readonly promise?: { readonly says: string; readonly source: string };
  readonly steps: readonly string[];
  readonly expected: string;
  readonly passedOn?: readonly string[];
  readonly reproduction: {
    readonly release: string;
    readonly test?: string;
    readonly runs?: number;
    readonly failed?: number;
    readonly stepsConfirmed?: boolean;
  };
}

export const bugEntries: readonly BugEntry[] = recorded;

/** Returns the status of a known bug, with its upstream reference if it has one. */
export const statusText = ({ status, upstream }: BugEntry): string =>
  upstream ? `${status} (${upstream})` : status;

/** Whether `ktck repro` has shown the bug in a measured run. */
export const isRepeatable = ({ reproduction }: BugEntry): boolean => (reproduction.failed ?? 0) > 0;

/** Names the releases that have shown the bug, and says so if it could not be shown again. */
export function releasesText(bug: BugEntry): string {
  const releases = bug.reproducedOn.join(', ');
  return isRepeatable(bug) ? `Reproduced on ${releases}` : `Seen on ${releases}, and not reproduced since`;
}

/** Says how often `ktck repro` has shown the bug. */
export function rateText({ reproduction: { release, runs, failed } }: BugEntry): string {
  if (runs === undefined) return `The rate of the command on ${release} is not measured.`;
  return `The command showed the bug in ${failed} of ${runs} ${runs === 1 ? 'run' : 'runs'} on ${release}.`;
}

/** Says whether the steps were run without this kit. */
const stepsText = ({ reproduction: { release, stepsConfirmed } }: BugEntry): string =>
  stepsConfirmed
    ? `The steps also showed it on ${release} without this kit, with Kafka's own tools and Java clients.`
    : "The steps were not run with Kafka's own tools.";

/** Returns the parts of the entry by their titles. Each line is a paragraph or a numbered step. */
export function entryParts(bug: BugEntry): Readonly<Record<string, readonly string[]>> {
  const { promise, cause, passedOn, statusNote } = bug;
  const passes = passedOn ? ` Its case did not show it on ${passedOn.join(', ')}.` : '';
  return {
    "Kafka's promise": [
      promise
        ? `${promise.says} (${promise.source})`
        : "We know of none in Kafka's documentation. The expected result is that of this specification.",
    ],
    Steps: bug.steps.map((step, at) => `${at + 1}. ${step}`),
    Expected: [bug.expected],
    Observed: bug.evidence.map(({ shows, source }) => `${shows} (${source})`),
    'Cause, as concluded from the source': [
      cause ? `${cause.says} (${cause.source})` : 'The cause is unknown.',
    ],
    Releases: [`${releasesText(bug)}.${passes} ${stepsText(bug)}`],
    Status: [`${statusText(bug)}.${statusNote ? ` ${statusNote}` : ''}`],
    Command: [`\`${asTyped(`ktck repro ${bug.id}`)}\`. ${rateText(bug)}`],
  };
}

/** Returns the entry as Markdown, without a heading. */
export function entryMarkdown(bug: BugEntry): string {
  const parts = Object.entries(entryParts(bug)).map(([title, lines]) =>
    title === 'Steps' ? `**${title}:**\n\n${lines.join('\n')}` : `**${title}:** ${lines.join('\n\n')}`,
  );
  return [bug.symptom, ...parts].join('\n\n');
}
