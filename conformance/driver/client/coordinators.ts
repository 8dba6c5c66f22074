/**
 * Sends requests about groups and transactional ids to their coordinators, and again while a coordinator is
 * loading or has moved.
 *
 * Shape   a request about several ids is divided among their coordinators; the rows of the responses are
 *         joined in the order of the request. On one broker FindCoordinator is sent only after an error.
 * Errors  after `mostAttempts` the case gets the last response with its error, and later requests about that
 *         id are not repeated.
 */

import type { Tree, Value } from '../../wire/tree.ts';
import { perform } from '../subject/perform.ts';
import { versionUpTo } from '../subject/ranges.ts';
import { runningNodes, type Session } from '../subject/session.ts';
import { thresholds } from '../thresholds.ts';
import type { Answered, Reply } from './client.ts';
import type { Connections } from './connections.ts';
import { asList, type Batch, hasError, type KeyType, keyOf } from './destinations.ts';
import { coordinatorErrors } from './retriable-errors.ts';

/** Sends a request to this broker, or for `undefined` to the first running one. */
export type Exchange = (node: number | undefined, body: Tree) => Promise<Reply>;

const betweenMs = 100;
/** The limit counts attempts and not elapsed time, so that a busy machine gets longer. */
const mostAttempts = thresholds.recoveryMs / betweenMs;
/**
 * The key under which repetitions of ListGroups and ListTransactions are counted. A broker refuses both while
 * it loads any partition.
 */
const listsKey = 'lists';

export class Coordinators {
  readonly #session: Session;
  readonly #connections: Connections;
  readonly #known = new Map<string, number>();
  readonly #waits = new Map<string, number>();

  constructor(session: Session, connections: Connections) {
    this.#session = session;
    this.#connections = connections;
  }

  /** The running broker that FindCoordinator names, once there is one; `undefined` if none comes. */
  async find(keyType: KeyType, key: string): Promise<number | undefined> {
    const range = this.#session.common('FindCoordinator');
    if (!range || (keyType === 'transaction' && range.max < 1)) return undefined;
    const version = versionUpTo(range, 3);
    const body = {
      ...(version >= 4 ? { coordinatorKeys: [key] } : { key }),
      ...(version >= 1 ? { keyType: keyType === 'group' ? 0 : 1 } : {}),
    };
    do {
      const answer = await (await this.#connections.shared()).call('FindCoordinator', version, body);
      const { errorCode, nodeId } = asList(answer.coordinators)[0] ?? answer;
      if (errorCode === 0 && !this.#session.isStopped?.(nodeId as number))
        return this.#session.nodes.find(({ id }) => id === nodeId)?.id;
      if (errorCode !== 0 && !coordinatorErrors.has(errorCode)) return undefined;
    } while (await this.#backOff(`${keyType} ${key}`));
    return undefined;
  }

  /**
   * Sends a request to the coordinator of one id, and again while that coordinator is loading or has moved.
   */
  async toCoordinator(keyType: KeyType, key: string, body: Tree, exchange: Exchange): Promise<Reply> {
    for (;;) {
      const reply = await exchange(await this.#nodeOf(keyType, key), body);
      if (reply.kind !== 'answer' || !(await this.#shouldRepeat(keyType, key, reply.body))) return reply;
    }
  }

  /**
   * Divides a request about several ids among their coordinators, repeats the entries that get a coordinator
   * error, and joins the rows in the order of the request.
   */
  async toCoordinators(batch: Batch, body: Tree, exchange: Exchange): Promise<Reply> {
    const { keyType, asked, answered } = batch;
    const entries: readonly Value[] = asList(body[asked]);
    const rows: Tree[] = [];
    const replies: Answered[] = [];

    for (const queue = await this.#groupByCoordinator(keyType, entries); queue.length > 0;) {
      const [node, part] = queue.shift()!;
      const reply = await exchange(node, { ...body, [asked]: part });
      if (reply.kind !== 'answer') return reply;
      replies.push(reply);

      const again = new Set<Value>();
      for (const row of asList(reply.body[answered])) {
        const entry = part.find((each) => keyOf(each) === keyOf(row));
        if (entry !== undefined && (await this.#shouldRepeat(keyType, String(keyOf(row)), row)))
          again.add(entry);
        else rows.push(row);
      }
      if (again.size > 0) queue.push(...(await this.#groupByCoordinator(keyType, [...again])));
    }

    const [first, ...others] = replies;
    if (!first) return await exchange(undefined, body);
    if (others.length === 0) return first;
    const place = (row: Tree): number => entries.findIndex((entry) => keyOf(entry) === keyOf(row));
    const ordered = rows.toSorted((one, other) => place(one) - place(other));
    return { ...first, body: { ...first.body, [answered]: ordered } };
  }

  /** Asks every running broker and joins the lists. The first response with an error stands for all. */
  async toAll(answered: string, body: Tree, exchange: Exchange): Promise<Reply> {
    const replies: Answered[] = [];
    for (const { id } of runningNodes(this.#session)) {
      let reply = await exchange(id, body);
      while (
        reply.kind === 'answer' &&
        coordinatorErrors.has(reply.body.errorCode) &&
        (await this.#backOff(listsKey))
      )
        reply = await exchange(id, body);
      if (reply.kind !== 'answer' || reply.body.errorCode !== 0) return reply;
      replies.push(reply);
    }

    const [first] = replies;
    if (!first) return await exchange(undefined, body);
    const rows = replies.flatMap((reply) => asList(reply.body[answered]));
    return { ...first, body: { ...first.body, [answered]: rows } };
  }

  /** Forgets the known coordinators and the counted attempts, because a node was stopped or started. */
  forget(): void {
    this.#known.clear();
    this.#waits.clear();
  }

  /**
   * Returns the cached coordinator, or finds it. On one broker it returns `undefined` until an error occurs.
   */
  async #nodeOf(keyType: KeyType, key: string): Promise<number | undefined> {
    const name = `${keyType} ${key}`;
    if (this.#session.nodes.length === 1 && !this.#waits.has(name)) return undefined;
    const node = this.#known.get(name) ?? (await this.find(keyType, key));
    if (node !== undefined) this.#known.set(name, node);
    return node;
  }

  async #groupByCoordinator(
    keyType: KeyType,
    entries: readonly Value[],
  ): Promise<[number | undefined, Value[]][]> {
    const parts = new Map<number | undefined, Value[]>();
    for (const entry of entries) {
      const found = await this.#nodeOf(keyType, String(keyOf(entry)));
      // With a single broker, only the ids that got an error were looked up. All ids must still go into one
      // request.
      const node = this.#session.nodes.length === 1 ? undefined : found;
      parts.getOrInsert(node, []).push(entry);
    }
    return [...parts];
  }

  /**
   * Whether the response has a coordinator error and attempts remain. Such an error drops the cached
   * coordinator, and the method pauses before it returns true.
   */
  async #shouldRepeat(keyType: KeyType, key: string, answer: Tree): Promise<boolean> {
    const name = `${keyType} ${key}`;
    if (!hasError(answer, coordinatorErrors)) return false;
    this.#known.delete(name);
    return await this.#backOff(name);
  }

  /** Waits for a moment and returns true, or returns false if the attempts for this name are used up. */
  async #backOff(name: string): Promise<boolean> {
    const waits = this.#waits.get(name) ?? 0;
    if (waits === mostAttempts) return false;
    this.#waits.set(name, waits + 1);
    await perform(this.#session.subject, 'time.advance', { ms: betweenMs });
    return true;
  }
}
