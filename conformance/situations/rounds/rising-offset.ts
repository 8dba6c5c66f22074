/**
 * An offset that no new leader or coordinator may return lower than a former one has.
 *
 * Shape   a node that has not noticed its replacement may answer from its old state. So a node is held only
 *         to the offsets from before it last refused a request, and a lower answer counts only if the node
 *         goes on to acknowledge a write.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Comparison, RoundSession } from './session.ts';

type Rule = Pick<Comparison, 'api' | 'what'> & { readonly requirement: RequirementId };

export class RisingOffset {
  #highest = -1;
  readonly #least = new Map<number, number>();
  readonly #unconfirmed = new Map<number, { readonly phase: number; readonly answer: Comparison }>();
  readonly #session: RoundSession;
  readonly #rule: Rule;

  constructor(session: RoundSession, rule: Rule) {
    this.#session = session;
    this.#rule = rule;
  }

  /** Notes an offset below which the node must not answer again. */
  raise(node: number, offset: number): void {
    this.#highest = Math.max(this.#highest, offset);
    this.#least.set(node, Math.max(this.#least.get(node) ?? -1, offset));
  }

  /** Keeps the node's first answer of this phase for `confirm`. `ask` gives `undefined` if it has none. */
  async read(node: number, ask: () => Promise<number | 'refused' | undefined>): Promise<void> {
    const { phase } = this.#session;
    const highest = this.#highest;
    const least = this.#least.get(node) ?? -1;
    const actual = await ask();
    if (actual === 'refused') {
      this.raise(node, highest);
      this.#unconfirmed.delete(node);
    } else if (actual !== undefined && this.#unconfirmed.get(node)?.phase !== phase) {
      const { api, what } = this.#rule;
      const after = this.#session.exchangeOf(node, api);
      const answer = { node, api, what, after, actual, expected: Math.max(actual, least) };
      this.#unconfirmed.set(node, { phase, answer: { ...answer, compares: 'offset' } });
    }
  }

  /** Compares the kept answer of a node that has now acknowledged a write. */
  confirm(node: number): void {
    const { phase, answer } = this.#unconfirmed.get(node) ?? {};
    if (phase === this.#session.phase) this.#session.compare(this.#rule.requirement, answer!);
  }
}
