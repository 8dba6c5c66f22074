/**
 * Decides whether a group still has its committed offsets after the faults. A new coordinator may return an
 * old offset for a while, so only an offset that stays wrong counts as lost.
 */
import type { AcknowledgedData } from './acknowledged-data.ts';
import type { ReadPass } from './read-pass.ts';
import type { CommittedOffset } from './state/committed-offset.ts';
import type { TopicState } from './state/topic-state.ts';

export type Group = AcknowledgedData['groups'][number];

export class CommitRead {
  readonly #pass: ReadPass;
  readonly #openTopics: ReadonlySet<TopicState>;

  /** `openTopics` are the topics that the read has not decided yet. */
  constructor(pass: ReadPass, openTopics: ReadonlySet<TopicState>) {
    this.#pass = pass;
    this.#openTopics = openTopics;
  }

  /**
   * Fetches the offsets of a group, and returns those that contradict its commits. `wrong` is absent if no
   * response could be compared; `isStable` says whether the request had RequireStable.
   */
  async fetch({ group, offsets }: Group): Promise<{ isStable: boolean; wrong?: CommittedOffset[] }> {
    const sinceMs = this.#pass.journal.nowMs();
    const isStable = await this.#pass.reader.fetchOffsets(group.id, offsets);
    const { states } = this.#pass.journal.scopes().topics;
    // The offsets of a lost topic are no loss of their own.
    if (offsets.some(({ topic }) => this.#openTopics.has(states.get(topic)!))) return { isStable };
    const due = offsets.filter(({ topic }) => states.get(topic)!.acknowledged);
    if (due.some(({ fetched }) => (fetched?.sentMs ?? 0) < sinceMs)) return { isStable };
    return { isStable, wrong: due.filter(({ fetched }) => fetched!.contradiction) };
  }

  /**
   * Fetches the offsets of a group, and returns whether they are decided. An offset that stays wrong is
   * recorded as a violation, and is no longer required. If the broker ignores a new commit too, the group is
   * marked as unreadable instead.
   */
  async decide({ group, offsets }: Group, isLast: boolean): Promise<boolean> {
    const { isStable, wrong } = await this.fetch({ group, offsets });
    if (wrong === undefined) return false;
    if (wrong.length === 0) return true;
    if (!isLast && !this.#pass.hasLasted(group)) return false;

    group.isUnreadable =
      !offsets.some(({ wasReturned }) => wasReturned) && (await this.#ignoresCommit(wrong[0]!));
    // Without RequireStable a new coordinator may answer from a high watermark that lags (AMB-GOF-2).
    if (!group.isUnreadable && !isStable && !isLast) return false;

    if (!group.isUnreadable) group.contradict({ violates: 'commit', ...wrong[0]!.fetched!.contradiction! });
    for (const each of wrong) each.forget();
    return true;
  }

  /**
   * Commits an offset for a new group, the *control*, and returns whether the broker acknowledges it but then
   * returns another one. Such a broker has another bug than a loss.
   */
  async #ignoresCommit(like: CommittedOffset): Promise<boolean> {
    if (!(await this.#pass.reader.commit(this.#pass.controlName, like, 1))) return false;
    const control = this.#pass.journal
      .scopes()
      .coordinated.find(({ id }) => id === this.#pass.controlName)!
      .offsetOf(like.topic, like.partition);
    await this.#pass.reader.fetchOffsets(this.#pass.controlName, [control]);
    this.#pass.journal.catchUp();
    control.forget();
    return control.fetched?.contradiction !== undefined;
  }
}
