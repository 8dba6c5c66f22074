/**
 * Tracks the commits of one group for one partition, to tell whether OffsetFetch returns a permitted offset.
 * A commit without a response, or with an error, may take effect at any later time.
 */
import { limits } from '../../../driver/limits.ts';
import type { Contradiction, TimelineEvent } from './events.ts';
import { RoleProof } from './role-proof.ts';
import type { DecodedExchange, Request } from './scope.ts';
import { type Transaction, unknownTransaction } from './transactions.ts';

interface Commit {
  readonly offset: number;
  readonly sentMs: number;
  acknowledged?: TimelineEvent;
  transaction?: Transaction | undefined;
}

/**
 * Returns the response with which the commit took effect: its acknowledgement, or that of the commit of its
 * transaction.
 */
const effectOf = ({ acknowledged, transaction }: Commit): TimelineEvent | undefined =>
  transaction ? (transaction.end?.isCommit ? transaction.end.event : undefined) : acknowledged;

/** How many acknowledged commits are kept. An answer with an older offset is wrong without its commit too. */
const keptAcknowledged = 200;

export class CommittedOffset {
  readonly topic: string;
  readonly partition: number;
  /** The last response to OffsetFetch. */
  fetched: { readonly sentMs: number; readonly contradiction: Contradiction | undefined } | undefined;
  /**
   * OffsetFetch has returned the offset that was in effect. Another commit may equal a wrong offset by
   * chance.
   */
  wasReturned = false;
  /** Decides whether an old offset counts against a coordinator, which may have been replaced unawares. */
  readonly proof = new RoleProof();
  /** A transaction has committed it. Such a commit takes effect some time after its acknowledgement. */
  isTransactional = false;
  /** More commits were not acknowledged than it can remember. */
  isFull = false;
  #commits: Commit[] = [];
  #isComplete = true;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  /** The offset of the last commit that has taken effect, or `undefined` after `forget`. */
  get offset(): number | undefined {
    return this.#isComplete ? this.#commits.findLast(effectOf)?.offset : undefined;
  }

  /** When the last commit that has taken effect was sent. */
  get sentMs(): number {
    return this.#commits.findLast(effectOf)?.sentMs ?? 0;
  }

  /**
   * Whether a commit belongs to a transaction that may be open. A request with RequireStable may then be
   * refused.
   */
  get mayBePending(): boolean {
    return this.#commits.some(({ transaction }) => transaction && !transaction.end);
  }

  /** Stops requiring the cluster to keep this offset. */
  forget(): void {
    this.#isComplete = false;
  }

  /** Marks all commits so far as possibly deleted: each may or may not be in effect. */
  notePossibleDeletion(): void {
    this.#commits = this.#commits.map(({ offset, transaction }) => ({
      offset,
      sentMs: 0,
      transaction: transaction && unknownTransaction(),
    }));
  }

  /**
   * Records a commit that is being sent, and drops the oldest acknowledged one that is no longer needed. A
   * commit without an acknowledgement may take effect at any time, so too many of those end the check.
   */
  sending({ sentMs }: Request, offset: number, transaction: Transaction | undefined): void {
    this.isTransactional ||= transaction !== undefined;
    if (this.#commits.push({ offset, sentMs, transaction }) <= keptAcknowledged) return;

    const acknowledged = this.#commits.filter((each) => each.acknowledged);
    if (this.#commits.length - acknowledged.length > limits.unacknowledgedCommits.most) {
      this.isFull = true;
      this.forget();
      this.#commits = this.#commits.slice(-keptAcknowledged);
    } else if (acknowledged.length > keptAcknowledged) {
      const inEffect = acknowledged.findLast(effectOf);
      this.#commits.splice(this.#commits.indexOf(acknowledged.find((each) => each !== inEffect)!), 1);
    }
  }

  /** Marks the commits of this request as acknowledged. */
  acknowledged({ node, sentMs }: Request, event: TimelineEvent, transaction: Transaction | undefined): void {
    this.proof.stated(node, { rank: sentMs, event });
    for (const commit of this.#commits.filter((each) => each.sentMs === sentMs))
      Object.assign(commit, { acknowledged: event, transaction });
  }

  /**
   * Records the offset that OffsetFetch has returned, and returns its contradiction with the commits, if any.
   * A former coordinator may return an old offset, so only the final read makes a loss of that.
   */
  returned({ sentMs }: Request, offset: number, event: TimelineEvent): Contradiction | undefined {
    this.fetched = { sentMs, contradiction: this.#contradictionOf(sentMs, offset, event) };
    this.wasReturned ||= offset === this.offset;
    return this.fetched.contradiction;
  }

  /**
   * Compares an offset that OffsetFetch has returned with the last commit that this node must know. A wrong
   * one counts once the node acknowledges a commit, which shows that it is still the coordinator.
   */
  judge(decoded: DecodedExchange, offset: number, event: TimelineEvent): void {
    // Without RequireStable a new coordinator may answer from a high watermark that lags (AMB-GOF-2).
    if (this.isTransactional || !this.#isComplete || (decoded.version >= 7 && !decoded.request.requireStable))
      return;

    this.proof.answered(decoded, ({ event: earlier }) => {
      const required = this.#commits.find(({ acknowledged }) => acknowledged === earlier);
      const mayBeInEffect = (each: Commit): boolean =>
        each.offset === offset && (each.acknowledged?.atMs ?? Infinity) > required!.sentMs;
      if (!required || this.#commits.some(mayBeInEffect)) return undefined;
      return { event, earlier, text: `${event.text}, not ${required.offset}`, about: 'data' };
    });
  }

  /**
   * Returns a contradiction if the offset was committed only in aborted transactions, or if it is neither the
   * last one that took effect before `askedMs` nor that of a concurrent or later commit.
   */
  #contradictionOf(askedMs: number, offset: number, event: TimelineEvent): Contradiction | undefined {
    const isBefore = (commit: Commit, ms: number): boolean => (effectOf(commit)?.atMs ?? Infinity) < ms;
    const same = this.#commits.filter((each) => each.offset === offset);
    const valid = same.filter(({ transaction }) => transaction?.end?.isCommit !== false);
    if (offset >= 0 && same.length > 0 && valid.length === 0) {
      const earlier = same.at(-1)!.transaction!.end!.event;
      return { event, earlier, text: `${event.text}, which was aborted`, about: 'data', violates: 'outcome' };
    }
    const last = this.#commits.findLast((each) => isBefore(each, askedMs));
    if (!last || valid.some((each) => !isBefore(each, last.sentMs))) return undefined;
    return { event, earlier: effectOf(last)!, text: `${event.text}, not ${last.offset}`, about: 'data' };
  }
}
