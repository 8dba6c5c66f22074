/**
 * Adds large amounts to the offsets, epochs, ids and timestamps in a model's requests to a library, and
 * subtracts them from the answers. So a model with small numbers also finds integer types that are too
 * narrow. A *boundary* is a number at which that shows, such as 2³¹ (`magnitudes.ts`).
 *
 * Shape   each request stands alone, so each gets the amounts that put the boundary between two of its own
 *         numbers.
 */
import type { LibraryArgs, LibraryOk, LibraryOperationName } from '../../driver/library/operations.ts';
import type { Partition } from '../../properties/library/cluster/elections.ts';
import { type Magnitude, magnitudes } from '../../properties/library/library-model.ts';
import { nth } from '../../properties/library/lists.ts';
import { limitsOf } from './decision-limits.ts';
import { type Kind, typesOfKinds, withNumbers } from './example-numbers.ts';
import { isUnsupported, type ModelContext } from './library-case.ts';
import { type Amounts, movedBy, numbersIn, within } from './magnitudes.ts';

const names: Readonly<Record<Kind, string>> = {
  offset: 'offsets',
  time: 'timestamps',
  brokerEpoch: 'broker epochs',
  producerId: 'producer ids',
  epoch: 'epochs',
  id: 'ids',
  producerEpoch: 'producer epochs',
};

/**
 * Whether a request has a replica without any epoch. Its log begins at offset 0, so its offsets cannot be
 * moved.
 */
function hasEmptyLog(operation: LibraryOperationName, args: object): boolean {
  if (operation !== 'leader.replicate' && operation !== 'follower.applyFetch') return false;
  const { config, input } = args as LibraryArgs<typeof operation>;
  const isOfEmptyLog = (event: object): boolean =>
    'lastFetchedEpoch' in event && event.lastFetchedEpoch === -1;
  return config.epochs.length === 0 || [input].flat().some(isOfEmptyLog);
}

/**
 * Whether other broker ids could change the answer. Apache Kafka keeps eligible leader replicas in the order
 * of a hash table, and takes another order for a change.
 */
const dependsOnIds = ({ state }: { state?: { partition?: Partition } }): boolean =>
  (state?.partition?.eligibleLeaderReplicas.length ?? 0) > 1;

export class Renumbering {
  /** `place` chooses the number of each kind that becomes the boundary, counted from the highest. */
  target: { readonly near: Magnitude; readonly place: number } | undefined;
  /** The amounts by which the last request was shifted. */
  #amounts: Amounts = new Map();
  readonly #context: ModelContext;

  constructor(context: ModelContext) {
    this.#context = context;
  }

  /**
   * Adds the amounts to the label of a check. A report shows the model's small numbers in the check, and the
   * large ones in the request beside it.
   */
  labelOf(what: string): string {
    const moves = [...this.#amounts].map(([kind, amount]) => `${names[kind]} by ${amount}`);
    return moves.length === 0 ? what : `${what} (the request moved ${moves.join(', ')})`;
  }

  async call<Name extends LibraryOperationName>(
    operation: Name,
    args: LibraryArgs<Name>,
  ): Promise<LibraryOk<Name>> {
    const { call, noteGap } = this.#context;
    this.#amounts = await this.#amountsFor(operation, args);
    if (this.#amounts.size === 0) return await call(operation, args);
    try {
      return this.#movedBack(operation, await call(operation, movedBy(operation, args, this.#amounts)));
    } catch (error) {
      if (!isUnsupported(error)) throw error;
      this.#amounts = new Map();
      const answer = await call(operation, args);
      noteGap('not-offered', `some large numbers: ${error.message}`, []);
      return answer;
    }
  }

  /**
   * Subtracts the amounts from an answer. A number below its amount is the library's own, such as the first
   * epoch of a new broker, and stays.
   */
  #movedBack<Answer>(operation: LibraryOperationName, answer: Answer): Answer {
    return withNumbers(operation, answer, (number, kind) => {
      const amount = this.#amounts.get(kind) ?? 0n;
      return number < amount ? number : number - amount;
    });
  }

  async #amountsFor(operation: LibraryOperationName, args: object): Promise<Amounts> {
    const { target } = this;
    // The files of an index cannot be moved back.
    if (target === undefined || operation === 'index.build') return new Map();
    const amounts = numbersIn(operation, args).map(({ kind, ascending }): [Kind, bigint] => {
      const boundary = magnitudes[target.near][typesOfKinds[kind]];
      const amount = boundary - (nth(ascending.slice(1).reverse(), target.place) ?? ascending[0]!);
      // Numbers that other steps have made large stay, so that they have room to grow.
      const fits = kind === 'time' ? ascending[0]! + amount > 0n : ascending.at(-1)! < boundary / 2n;
      return [kind, fits ? amount : 0n];
    });
    const limits = hasEmptyLog(operation, args) ? { offset: 0n } : await limitsOf(this.#context, operation);
    return within(dependsOnIds(args) ? { id: 0n } : limits, new Map(amounts));
  }
}
