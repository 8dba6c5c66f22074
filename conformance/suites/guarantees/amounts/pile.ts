/**
 * A `Pile` is a growing set of resources of one kind, such as topics or groups. It creates them, and checks
 * that the cluster serves them all. An `Amount` says which kind and how many.
 *
 * Shape   each kind is first tried with a few resources. If the cluster fails there, the amount is not the
 *         cause, so that kind is left out. A pile that has failed takes part in no further step.
 * Errors  a request that does not succeed later throws `CaseEnded` with a violation of GUA-099.
 */
import type { Expect } from '../../../driver/checks/expect.ts';
import { CaseEnded, cutShort, endingOf, unexpected } from '../../../driver/endings.ts';
import { thresholds } from '../../../driver/thresholds.ts';
import { inTasks, type Resources, usualTasks } from './resources.ts';
import type { Sender } from './sender.ts';
import type { Amount } from './table.ts';

const few = 3;
/** With fewer resources of one kind, a pass does not show that the cluster serves hundreds. */
const fewestToMeet = 100;

export class Pile {
  readonly amount: Amount;
  /** The numbers of the resources that the cluster has acknowledged since the first trial. */
  readonly added: number[] = [];
  readonly #sender: Sender;
  readonly #resources: Resources;
  #next = 0;
  #hasFailed = false;
  /** The limit of the subject that allows no further resource. */
  #limit: string | undefined;

  private constructor(sender: Sender, amount: Amount, resources: Resources) {
    this.#sender = sender;
    this.amount = amount;
    this.#resources = resources;
  }

  /** Returns a pile for each kind of which the cluster serves a few. Without any, the case is untestable. */
  static async openAll(sender: Sender, amounts: readonly Amount[]): Promise<Pile[]> {
    const { canCheck, noteGap, renewTimeLimit, untestable } = sender.context;
    const piles: Pile[] = [];
    sender.patienceMs = thresholds.firstUseMs;

    for (const amount of amounts.filter(({ apis }) => canCheck(apis))) {
      renewTimeLimit();
      try {
        const pile = new Pile(sender, amount, await amount.open(sender));
        await pile.#tryFew();
        piles.push(pile);
      } catch (error) {
        const ending = endingOf(error);
        if (!ending || ending.kind === 'gone' || ending.kind === 'inconclusive') throw error;
        if (sender.context.client.preconditions.again) throw error;

        if (ending.kind === 'unexpected') sender.patienceMs = thresholds.afterFailureMs;
        const why = 'reason' in ending ? ending.reason : 'the subject does not serve even a few';
        noteGap('not-offered', `the ${amount.noun}: ${why}`, []);
      }
    }

    sender.patienceMs = thresholds.recoveryMs;
    return piles.length > 0 ? piles : untestable('the subject serves none of these resources');
  }

  /** Adds up to `most` resources in concurrent tasks, for as long as `mayGoOn` says. */
  async grow(most: number, mayGoOn: () => boolean | Promise<boolean>): Promise<void> {
    if (this.#limit !== undefined) return;
    const end = this.#next + most;

    await this.#step(() =>
      inTasks(this.amount.tasks ?? usualTasks, async (task) => {
        if (!(await mayGoOn()) || this.#next >= end) return false;
        const number = this.#next++;
        await this.#resources.add(number, task);
        this.added.push(number);
        return true;
      }),
    );
  }

  /** Checks that the cluster serves all resources that it has acknowledged. */
  async expectAll(): Promise<void> {
    const { noun, countedFor = 'GUA-099.1' } = this.amount;
    await this.#expectServed(this.added, countedFor, `number of the ${noun} that are served as acknowledged`);
  }

  /** Checks that the cluster accepts and serves one more resource. */
  async expectOneMore(clause: 'GUA-099.1' | 'GUA-099.2'): Promise<void> {
    const before = this.added.length;
    await this.grow(1, () => true);
    const label = `number of further ${this.amount.noun} that are served at the end`;
    await this.#expectServed(this.added.slice(before), clause, label);
  }

  /** Notes in the result how many resources there were, and why if they are fewer than the table has. */
  reportSize(): void {
    const { evidence, noteGap } = this.#sender.context;
    const { noun, count } = this.amount;
    const { length } = this.added;
    evidence(noun, length);
    if (this.#hasFailed || length >= count) return;

    if (this.#limit !== undefined) noteGap('not-offered', `some of the ${count} ${noun}: ${this.#limit}`, []);
    else
      noteGap('time', `some of the ${count} ${noun}, for lack of time`, length < fewestToMeet ? 'all' : []);
  }

  async #tryFew(): Promise<void> {
    const numbers = Array.from({ length: few }, () => this.#next++);
    for (const number of numbers) await this.#resources.add(number, 0);
    if ((await this.#countServed(numbers)) < few) unexpected('timed-out', 'a resource is not served');
  }

  /** Counts the resources that are served. It asks for the others again, because a broker may lag. */
  async #countServed(numbers: readonly number[]): Promise<number> {
    const missing = new Set(numbers);
    await this.#sender.repeat(async () => {
      for (const number of await this.#resources.served([...missing])) missing.delete(number);
      return missing.size === 0 || undefined;
    });
    return numbers.length - missing.size;
  }

  async #expectServed(numbers: readonly number[], rule: Parameters<Expect>[0], label: string): Promise<void> {
    if (numbers.length === 0) return;

    await this.#step(async () => {
      const served = await this.#countServed(numbers);
      if (rule !== 'TOP-059') this.#sender.context.evidence('counts');

      const isShortened = this.#sender.patienceMs < thresholds.recoveryMs;
      if (served < numbers.length && isShortened) throw new CaseEnded(cutShort);
      this.#hasFailed = !this.#sender.context.expect.undeclared(rule, served, label).equals(numbers.length)
        .passed;
    });
  }

  /**
   * Runs the work unless the pile has failed. A limit of the subject only ends its growth. After a request
   * that has timed out, later ones get less time, and their timeouts are no further failure.
   */
  async #step(work: () => Promise<void>): Promise<void> {
    if (this.#hasFailed) return;
    const sender = this.#sender;
    sender.context.renewTimeLimit();

    try {
      await work();
    } catch (error) {
      const ending = endingOf(error);
      if (ending?.kind === 'untestable') {
        this.#limit = ending.reason;
        return;
      }

      this.#hasFailed = true;
      if (ending?.kind !== 'unexpected') throw error;
      if (ending.diagnosis === 'timed-out') {
        if (sender.patienceMs < thresholds.recoveryMs) throw new CaseEnded(cutShort);
        sender.patienceMs = thresholds.afterFailureMs;
      }

      const { noun } = this.amount;
      const message = `after ${few + this.added.length} ${noun}, ${ending.message}`;
      throw new CaseEnded({
        ...ending,
        message,
        requirement: 'GUA-099',
        awaited: `the service for many ${noun}`,
      });
    }
  }
}
