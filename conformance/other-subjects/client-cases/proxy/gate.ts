/**
 * A gate holds a client's requests of one API in the proxy until the case opens it. Then they go on to the
 * other faults, or to the broker.
 */
export class Gate {
  readonly #api: string;
  readonly #waiting: (() => void)[] = [];
  #isOpen = false;

  constructor(api: string) {
    this.#api = api;
  }

  /** Waits until the gate is open. */
  async pass(): Promise<undefined> {
    if (!this.#isOpen) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    return undefined;
  }

  /** Waits until a request is held. */
  async reached(client: { prepares(what: string, isDone: () => boolean): Promise<void> }): Promise<void> {
    await client.prepares(`send ${this.#api}`, () => this.#waiting.length > 0);
  }

  /** Opens the gate, and lets all waiting requests pass. */
  open(): void {
    this.#isOpen = true;
    for (const resume of this.#waiting.splice(0)) resume();
  }
}
