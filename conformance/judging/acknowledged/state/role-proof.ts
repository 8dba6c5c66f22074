/**
 * Decides whether a leader's or coordinator's answer about a value that only moves forward, such as the
 * latest offset, can be held against it.
 *
 * A node that has not noticed its replacement may answer from its old state. So an answer must include only
 * what the node has stated itself, and what any node had stated before it last refused to answer. A wrong
 * answer counts once the node proves its role by acknowledging a write, without a refusal, a fault or a
 * repair in between.
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import type { Tree } from '../../../wire/tree.ts';
import type { Contradiction, JudgedAnswer, TimelineEvent } from './events.ts';
import type { DecodedExchange, Request } from './scope.ts';

/** A value that a node has acknowledged or returned. A newer one has a higher rank. */
export interface Statement {
  readonly rank: number;
  readonly event: TimelineEvent;
}

/** With these errors a node says that it lacks the role, or is still taking it over. */
const refusalsOfRole: readonly unknown[] = [
  errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorCodes.LEADER_NOT_AVAILABLE,
  errorCodes.OFFSET_NOT_AVAILABLE,
  errorCodes.NOT_COORDINATOR,
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
];

const newerOf = (one: Statement | undefined, other: Statement): Statement =>
  one && one.rank >= other.rank ? one : other;

export class RoleProof {
  #newest: Statement | undefined;
  /** By node, the newest statement that its answers must include. */
  readonly #required = new Map<number, Statement>();
  /** The newest and the required statement at the time when each question was sent. */
  readonly #whenAsked = new WeakMap<Tree, Record<'newest' | 'required', Statement | undefined>>();
  /** By node, the answer that waits for a proof. */
  readonly #unproven = new Map<number, JudgedAnswer>();

  stated(node: number, statement: Statement): void {
    this.#newest = newerOf(this.#newest, statement);
    this.#required.set(node, newerOf(this.#required.get(node), statement));
  }

  /** Notes that a question for the value is being sent. No later statement binds its answer. */
  asking({ node, request }: Request): void {
    this.#whenAsked.set(request, { newest: this.#newest, required: this.#required.get(node) });
  }

  /** Compares an answer after a fault with the statement that it must include, and keeps it for a proof. */
  answered(decoded: DecodedExchange, compare: (required: Statement) => Contradiction | undefined): void {
    const { node, request, sentMs, lastFaultMs } = decoded;
    const required = this.#whenAsked.get(request)?.required;
    if (required === undefined || lastFaultMs === undefined) return;

    // A right answer does not take back a wrong one.
    const kept = this.#provableBy(decoded);
    const contradiction = compare(required);
    if (!kept?.contradiction) this.#unproven.set(node, { sentMs, contradiction });
    else if (contradiction) this.#unproven.set(node, { ...kept, isRepeated: true });
  }

  /**
   * Notes the error of a question or a write. A refusal of the role discards the node's earlier answer. Only
   * a refused question binds its later answers: a replaced leader may refuse writes and still serve reads.
   */
  refused({ node, request, sentMs }: Request, errorCode: unknown): void {
    if (!refusalsOfRole.includes(errorCode)) return;
    if (sentMs > (this.#unproven.get(node)?.sentMs ?? 0)) this.#unproven.delete(node);

    const newest = this.#whenAsked.get(request)?.newest;
    if (newest) this.stated(node, newest);
  }

  /** Notes the acknowledgement of a replicated write, and returns the answer that counts because of it. */
  acknowledged(decoded: DecodedExchange): JudgedAnswer | undefined {
    const answer = this.#provableBy(decoded);
    this.#unproven.delete(decoded.node);
    return answer;
  }

  /** Returns the kept answer of the node, unless a fault or repair has come since its question. */
  #provableBy({ node, lastFaultMs = 0 }: DecodedExchange): JudgedAnswer | undefined {
    const answer = this.#unproven.get(node);
    return answer && answer.sentMs > lastFaultMs ? answer : undefined;
  }
}
