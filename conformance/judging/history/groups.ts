/**
 * Checks the consumer groups in a *history*, the list of what clients have done and seen (`operations.ts`):
 * that a partition has one owner, and that no commit is lost. A *process* is one client.
 */
import type { Report, UnreadCommit } from './anomalies.ts';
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
  readonly #unread = new Map<string, UnreadCommit>();

  constructor(report: Report) {
    this.#report = report;
  }

  owned(own: Own, line: number): void {
    const { group, generation, process } = own;
    const key = `${group} ${generation} ${placeOf(own)}`;
    const owner = this.#owners.getOrInsert(key, process);
    if (owner !== process)
      this.#report(
        'two-owners',
        line,
        `${owner} and ${process} have ${placeOf(own)} in generation ${generation} of ${group}`,
      );
  }

  commit(commit: Commit, line: number): void {
    const { group, process, offset, result } = commit;
    const key = `${group} ${placeOf(commit)}`;
    const known = this.#commits.getOrInsert(key, { process, unknown: new Set(), isShared: false });
    known.isShared ||= known.process !== process;

    if (result === 'unknown') known.unknown.add(offset);
    if (result !== 'ok') return;
    known.acknowledged = offset;
    this.#unread.set(key, { group, partition: placeOf(commit), line });
  }

  /**
   * Checks a fetched offset. Another offset than the committed one is a loss only if the same process has
   * made all commits, because requests of several processes may overlap. Otherwise the commit stays unread.
   */
  committed(committed: Committed, line: number): void {
    const { group, process, offset } = committed;
    const key = `${group} ${placeOf(committed)}`;
    const known = this.#commits.get(key);
    if (known?.acknowledged === undefined) return;

    const isKept = offset === known.acknowledged || known.unknown.has(offset);
    const isLost = !isKept && !known.isShared && known.process === process;
    if (isKept || isLost) this.#unread.delete(key);
    if (isLost)
      this.#report(
        'lost-commit',
        line,
        `${group} has committed offset ${known.acknowledged} of ${placeOf(committed)}, but the broker returns ${offset}`,
      );
  }

  get unread(): UnreadCommit[] {
    return [...this.#unread.values()];
  }
}
