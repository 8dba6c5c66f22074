/**
 * The committed offsets of the rounds: of a group that commits in every round, and of one that is left
 * untouched.
 *
 * Shape   the journal judges the answers of a coordinator that goes on to acknowledge a commit. The untouched
 *         group never gets one, so its offset is compared here.
 */
import { nonAsciiId } from '../../driver/client/ids.ts';
import { commitRequest, offsetFetchRequest, offsetIn, offsetsOf } from '../../testkit/groups/commits.ts';
import type { RoundSession } from './session.ts';

export class Group {
  /** The node that has acknowledged the last commit. */
  coordinator: number | undefined;
  readonly id: string;
  readonly #session: RoundSession;
  /** These commits were not acknowledged before the next one was sent, and may take effect after it. */
  readonly #unordered = new Set<number>();
  #offset = 0;

  constructor(session: RoundSession, name: string) {
    this.#session = session;
    this.id = nonAsciiId(`${session.partition.topic}-${name}`);
  }

  /** Returns whether the node acknowledges a higher offset. */
  async commit(node: number): Promise<boolean> {
    const { brokers, topic } = this.#session.partition;
    const offset = ++this.#offset;
    this.#unordered.add(offset);
    const request = commitRequest(brokers, this.id, offsetsOf(topic, 0, BigInt(offset)));
    if (!(await this.#session.succeed(node, request))) return false;
    if (offset === this.#offset) this.#unordered.delete(offset);
    this.coordinator = node;
    return true;
  }

  /** The committed offset, if the node returns one. */
  async fetch(node: number): Promise<number | undefined> {
    const { brokers, topic } = this.#session.partition;
    const response = await this.#session.succeed(node, offsetFetchRequest(brokers, this.id, topic, [0]));
    return response && Number(offsetIn(response, 0));
  }

  /** Before any fault: whether a commit works at all. */
  async works(): Promise<boolean> {
    const { brokers } = this.#session.partition;
    const node = await brokers.firstUse(() => brokers.findCoordinator('group', this.id));
    if (node === undefined) return false;
    const offset = await brokers.firstUse(async () =>
      (await this.commit(node)) ? this.fetch(node) : undefined,
    );
    return offset === this.#offset;
  }

  /**
   * Checks the offset of a group without a commit since the first fault. Returns whether the node has one.
   */
  async expectUnchanged(node: number): Promise<boolean> {
    const actual = await this.fetch(node);
    if (actual === undefined) return false;
    const expected = this.#unordered.has(actual) ? actual : this.#offset;
    const what = 'the offset that was committed before the first fault';
    this.#session.compare('GUA-030', {
      node,
      api: 'OffsetFetch',
      what,
      actual,
      expected,
      compares: 'offset',
    });
    return true;
  }
}
