/**
 * The transactional producer for the fault rounds and for the load of a soak test, in which a fault may come
 * at any time. It gives up a transaction after any error, whereas its base class reports the error as a
 * failure.
 */
import type { Check } from '../workload/context.ts';
import { undisturbed } from '../workload/rules.ts';
import { TransactionalWriter } from '../workload/transactional-writer.ts';
import { GaveUp, type RoundBrokers } from './round-brokers.ts';

const giveUpUnlessEqual: Check = (_requirement, what, actual, expected) => {
  if (actual !== expected) throw new GaveUp(what);
};

/** A transactional producer that checks no error, because any fault may abort its transaction. */
export class Transactor extends TransactionalWriter {
  #isBusy = false;

  constructor(brokers: RoundBrokers, id: string) {
    super(brokers, giveUpUnlessEqual, id, () => undisturbed);
  }

  /**
   * Takes the step unless another one is under way, and returns whether it has succeeded. If the step gives
   * up, the open transaction is abandoned.
   */
  async attempt(step: () => Promise<boolean>): Promise<boolean> {
    if (this.#isBusy) return false;
    this.#isBusy = true;
    try {
      return await step();
    } catch (error) {
      if (!(error instanceof GaveUp)) throw error;
      this.abandon();
      return false;
    } finally {
      this.#isBusy = false;
    }
  }

  protected override refused(_check: Check, _requirement: string, what: string): void {
    throw new GaveUp(what);
  }
}
