/**
 * The findings of `ktck check`. Each is one sentence about one place in one file, with its requirement and
 * one of three severities.
 *
 * Shape   `error` a requirement is violated, and recovery at the next start would lose data, or there is no
 *         start; `warning` no requirement is violated, but neither a running broker nor a crash leaves this
 *         state; `note` an ordinary state worth knowing: a stop that was not clean, a torn tail, a file left
 *         behind.
 * Units   byte ranges are [start, end) in the file; without them the whole file is meant.
 */
import type { RequirementId } from '../../spec/requirements/index.ts';
import { type LimitName, reached } from '../driver/limits.ts';

export type Severity = 'error' | 'warning' | 'note';

export interface Finding {
  readonly requirement: RequirementId;
  readonly severity: Severity;
  /** The path relative to the inspected directory, with `/`. */
  readonly file: string;
  readonly start?: number;
  readonly end?: number;
  readonly message: string;
  readonly expected?: string;
  readonly actual?: string;
  /** The file whose error causes this finding. */
  readonly follows?: string;
  /** Marks a note about a check that could not finish, or about a state that is usually a loss. */
  readonly isUndecided?: true;
  /** The part of the data that a check has left out because it could not finish. */
  readonly unchecked?: string;
}

/** A range of bytes in a file. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** An error in a text file, and its range. */
export interface Flaw {
  readonly message: string;
  readonly span: Span;
}

/** The expected and the actual value as text. */
export interface Compared extends Pick<Finding, 'follows' | 'isUndecided' | 'unchecked'> {
  readonly expected?: string | number | bigint;
  readonly actual?: string | number | bigint;
}

const perFile = 100;
const altogether = 20_000;

/**
 * Collects findings. The number for each file is limited, so that one damaged file does not hide the others.
 * The first finding of each kind is always kept, so no result depends on that limit.
 */
export class Findings {
  readonly #list: Finding[] = [];
  readonly #counts = new Map<string, number>();
  readonly #causes = new Map<string, string>();
  readonly #kinds = new Set<string>();
  #leftOut = 0;

  /**
   * Marks later errors in this scope, such as a partition directory, as caused by an error in `file`. The
   * first cause is kept.
   */
  addCause(scope: string, file: string): void {
    if (!this.#causes.has(scope)) this.#causes.set(scope, file);
  }

  causeIn(scope: string): string | undefined {
    return this.#causes.get(scope);
  }

  add(
    requirement: RequirementId,
    severity: Severity,
    file: string,
    message: string,
    span?: Span,
    compared: Compared = {},
  ): void {
    const count = (this.#counts.get(file) ?? 0) + 1;
    this.#counts.set(file, count);
    const { expected, actual, follows, isUndecided, unchecked } = compared;
    const kind = `${requirement} ${severity} ${follows === undefined} ${isUndecided} ${unchecked}`;
    const isFirst = !this.#kinds.has(kind);
    if (isFirst) this.#kinds.add(kind);
    if (!isFirst && (count > perFile || this.#list.length >= altogether)) {
      this.#leftOut += 1;
      return;
    }
    this.#list.push({
      requirement,
      severity,
      file,
      message,
      ...(span !== undefined && { start: span.start, end: span.end }),
      ...(expected !== undefined && { expected: String(expected) }),
      ...(actual !== undefined && { actual: String(actual) }),
      ...(follows !== undefined && { follows }),
      ...(isUndecided && { isUndecided }),
      ...(unchecked !== undefined && { unchecked }),
    });
  }

  /** Adds the note that a limit has ended a check, which leaves the result undecided. */
  addLimit(requirement: RequirementId, file: string, limit: LimitName, span?: Span): void {
    const { text, unchecked } = reached(limit);
    this.add(requirement, 'note', file, capital(text), span, { isUndecided: true, unchecked });
  }

  /** Whether there is a finding about the file. */
  has(file: string): boolean {
    return this.#counts.has(file);
  }

  /** The findings, sorted by file and position. */
  sorted(): Finding[] {
    const byText = (one: string, other: string): number => (one < other ? -1 : one > other ? 1 : 0);
    return [...this.#list].sort(
      (one, other) => byText(one.file, other.file) || (one.start ?? 0) - (other.start ?? 0),
    );
  }

  /** Findings that were counted but not kept. */
  get leftOut(): number {
    return this.#leftOut;
  }
}

export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/**
 * Adds the errors in a checkpoint file. Kafka stops reading at the first one, so the others follow from it.
 */
export function addFlaws(findings: Findings, file: string, flaws: readonly Flaw[]): void {
  for (const [at, { message, span }] of flaws.entries())
    findings.add('CKP-001', 'error', file, capital(message), span, at === 0 ? {} : { follows: file });
}

/**
 * Returns the findings without those that another one causes. The cause says how many they are. Text and
 * SARIF show this list, and the JSON report has all findings.
 */
export function folded(findings: readonly Finding[]): readonly Finding[] {
  const counts = new Map<string, number>();
  for (const { follows } of findings)
    if (follows !== undefined) counts.set(follows, (counts.get(follows) ?? 0) + 1);
  return findings
    .filter(({ follows }) => follows === undefined)
    .map((finding) => {
      const count = finding.severity === 'note' ? undefined : counts.get(finding.file);
      if (count === undefined) return finding;
      counts.delete(finding.file); // Only the first finding of a file has the number.
      const what = count === 1 ? '1 more error follows' : `${count} more errors follow`;
      return { ...finding, message: `${finding.message}; ${what} from it` };
    });
}
