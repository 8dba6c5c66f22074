/** Callbacks that wait for the commit of a record of this leader. Each is called once, even if the leader resigns first. */
interface Wait {
  readonly endOffset: number;
  readonly done: (isCommitted: boolean) => void;
}

export class CommitWaits {
  #waits: readonly Wait[] = [];

  add(endOffset: number, done: (isCommitted: boolean) => void): void {
    this.#waits = [...this.#waits, { endOffset, done }];
  }

  committed(offset: number): void {
    this.#end(({ endOffset }) => endOffset <= offset, true);
  }

  /** The next leader may commit the records, or remove them. */
  resigned(): void {
    this.#end(() => true, false);
  }

  #end(isOver: (wait: Wait) => boolean, isCommitted: boolean): void {
    const over = this.#waits.filter(isOver);
    this.#waits = this.#waits.filter((wait) => !isOver(wait));
    for (const { done } of over) done(isCommitted);
  }
}
