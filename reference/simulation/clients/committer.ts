/**
 * Commits offsets of consumer groups, and reads them again, also long afterwards.
 *
 * Shape   each commit is sent until it succeeds. A copy of it that is still on its way could undo a later
 *         one, so that a group gets no more commits after a repeated one.
 * Errors  `Violation` if a committed offset is lost.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { Violation } from '../violation.ts';
import { Client, LASTING_TOPIC } from './client.ts';

interface Work {
  readonly kind: 'commit' | 'read';
  readonly group: string;
  readonly offset: number;
}

const GROUP_KEY = 0;
const RETRY_MS = 20;
const PAUSE_MS = 200;
/** A former coordinator answers from its memory, until it learns that another one has taken over. */
const FORMER_COORDINATOR_MS = 20_000;

export class Committer extends Client {
  readonly #committed = new Map<string, number>();
  #groups = 1;
  #work: Work = { kind: 'commit', group: 'group-1', offset: 0 };
  #isRepeated = false;
  #coordinator: number | undefined;
  #wrongSinceMs: number | undefined;

  act(): void {
    if (this.#coordinator === undefined) this.#findCoordinator();
    else if (this.#work.kind === 'commit') this.#commit(this.#coordinator, this.#work);
    else this.#read(this.#coordinator, this.#work);
  }

  #findCoordinator(): void {
    const body = { key: this.#work.group, keyType: GROUP_KEY };
    this.ask(this.anyBroker(), 'FindCoordinator', 3, body, (answer, now) => {
      if (answer?.errorCode === errorCodes.NONE) this.#coordinator = answer.nodeId;
      this.wakeAtMs = now.monotonicMs + RETRY_MS;
    });
  }

  #commit(coordinator: number, { group: groupId, offset }: Work): void {
    const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: '' }];
    const member = { generationIdOrMemberEpoch: -1, memberId: '' };
    const body = { groupId, ...member, topics: [{ name: LASTING_TOPIC, partitions }] };
    this.ask(coordinator, 'OffsetCommit', 8, body, (answer, now) => {
      if (answer?.topics[0]?.partitions[0]?.errorCode !== errorCodes.NONE) {
        this.#isRepeated = true;
        this.#retry(now);
        return;
      }
      this.context.counts.offsetCommits++;
      this.#committed.set(groupId, offset);
      this.#work = { kind: 'read', group: groupId, offset };
      this.wakeAtMs = now.monotonicMs + 1;
    });
  }

  #read(coordinator: number, { group: groupId, offset }: Work): void {
    const body = { groupId, topics: [{ name: LASTING_TOPIC, partitionIndexes: [0] }], requireStable: false };
    this.ask(coordinator, 'OffsetFetch', 7, body, (answer, now) => {
      const { errorCode, committedOffset } = answer?.topics[0]?.partitions[0] ?? {};
      if (errorCode !== errorCodes.NONE || answer?.errorCode !== errorCodes.NONE) this.#retry(now);
      else if (Number(committedOffset) === offset) this.#next(now);
      else this.#wrong(Number(committedOffset), now);
    });
  }

  #retry(now: Now): void {
    this.#coordinator = undefined;
    this.wakeAtMs = now.monotonicMs + RETRY_MS;
  }

  #wrong(found: number, now: Now): void {
    const { group, offset } = this.#work;
    this.#wrongSinceMs ??= now.monotonicMs;
    if (now.monotonicMs - this.#wrongSinceMs >= FORMER_COORDINATOR_MS)
      throw new Violation(`${group} has committed offset ${offset}, but the coordinator returns ${found}`);
    this.#retry(now);
  }

  /** Another commit, or a look at what an earlier group has committed. */
  #next(now: Now): void {
    const { group } = this.#work;
    this.#wrongSinceMs = undefined;
    const [old, offset] = this.pick('group', [...this.#committed])!;
    if (this.isFinishing || this.draw('work', 3) === 0) this.#work = { kind: 'read', group: old, offset };
    else {
      if (this.#isRepeated) this.#groups++;
      this.#isRepeated = false;
      const next = `group-${this.#groups}`;
      this.#work = { kind: 'commit', group: next, offset: (this.#committed.get(next) ?? 0) + 1 };
    }
    if (this.#work.group !== group) this.#coordinator = undefined;
    this.wakeAtMs = now.monotonicMs + this.draw('pause', 2 * PAUSE_MS);
  }
}
