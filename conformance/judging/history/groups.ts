/** Consumer groups: who owns a partition, and which offset is committed. */
import type { Report } from './anomalies.ts';
import { type Commit, type Committed, type Own, placeOf } from './operations.ts';

interface Commits {
  readonly process: string;
  acknowledged?: number;
  /**
   * The offsets of commits without a response. Each may take effect at any time, also after a later commit.
   */
  readonly unknown: Set<number>;
  /** Several processes commit: their order is not known. */
  isShared: boolean;
}

export class Groups {
  readonly #report: Report;
  readonly #owners = new Map<string, string>();
  readonly #commits = new Map<string, Commits>();

  constructor(report: Report) {
    this.#report = report;
  }

  owned(own: Own, line: number): void {
    const { group, generation, process } = own;
    const key = `${group} ${generation} ${placeOf(own)}`;
    const owner = this.#owners.get(key) ?? process;
    this.#owners.set(key, owner);
    if (owner !== process)
      this.#report(
        'two-owners',
        line,
        `${owner} and ${process} have ${placeOf(own)} in generation ${generation} of ${group}`,
      );
  }

  commit(commit: Commit): void {
    const { process, offset, result } = commit;
    const key = `${commit.group} ${placeOf(commit)}`;
    const known: Commits = this.#commits.get(key) ?? { process, unknown: new Set(), isShared: false };
    this.#commits.set(key, known);
    known.isShared ||= known.process !== process;
    if (result === 'ok') known.acknowledged = offset;
    else if (result === 'unknown') known.unknown.add(offset);
  }

  committed(committed: Committed, line: number): void {
    const { group, process, offset } = committed;
    const known = this.#commits.get(`${group} ${placeOf(committed)}`);
    if (known?.acknowledged === undefined || known.isShared || known.process !== process) return;
    if (offset !== known.acknowledged && !known.unknown.has(offset))
      this.#report(
        'lost-commit',
        line,
        `${group} has committed offset ${known.acknowledged} of ${placeOf(committed)}, but the broker returns ${offset}`,
      );
  }
}
