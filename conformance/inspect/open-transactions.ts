/**
 * Tracks the open transactions of a log in the order in which they began, because the oldest one gives the
 * last stable offset.
 *
 * Shape   a linked list, so that each call takes constant time however many producers the log has.
 */

interface Link {
  readonly firstOffset: bigint;
  earlier: Link | undefined;
  later: Link | undefined;
}

export class OpenTransactions {
  readonly #byProducer = new Map<bigint, Link>();
  #oldest: Link | undefined;
  #newest: Link | undefined;

  /** The first offset of the oldest open transaction, which is the last stable offset. */
  get firstOffset(): bigint | undefined {
    return this.#oldest?.firstOffset;
  }

  /** Adds the transaction of a producer that has no open one. */
  begin(producerId: bigint, firstOffset: bigint): void {
    const link: Link = { firstOffset, earlier: this.#newest, later: undefined };
    if (this.#newest) this.#newest.later = link;
    else this.#oldest = link;
    this.#newest = link;
    this.#byProducer.set(producerId, link);
  }

  /** Removes the open transaction of a producer, if it has one. */
  end(producerId: bigint): void {
    const link = this.#byProducer.get(producerId);
    if (link === undefined) return;
    this.#byProducer.delete(producerId);

    const { earlier, later } = link;
    if (earlier) earlier.later = later;
    else this.#oldest = later;
    if (later) later.earlier = earlier;
    else this.#newest = earlier;
  }
}
