/**
 * The latest events of a simulation: faults, and changes of leaders and in-sync replicas. They are shown with
 * a violation.
 *
 * Units   virtual milliseconds.
 */
const KEPT = 40;

export interface JournalEntry {
  readonly atMs: number;
  readonly event: string;
}

export class Journal {
  readonly #nowMs: () => number;
  readonly #entries: JournalEntry[] = [];

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  note(event: string): void {
    if (this.#entries.push({ atMs: this.#nowMs(), event }) > 2 * KEPT) this.#entries.splice(0, KEPT);
  }

  get latest(): readonly JournalEntry[] {
    return this.#entries.slice(-KEPT);
  }
}
