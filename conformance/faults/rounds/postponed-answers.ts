/**
 * Keeps the wrong answers that a lag may still explain, so that the faults go on before they are decided.
 *
 * Shape   the clients of such a kind take no step, so their expected state stays the same.
 * Units   milliseconds.
 */
import type { StaggeredClients } from './cycles/staggered-clients.ts';
import type { Answer } from './cycles/stepping-client.ts';

interface Postponed {
  answers: readonly Answer[];
  readonly sinceMs: number;
  /** Withdraws the notice that the run is waiting for them. */
  readonly endNotice: (() => void) | undefined;
}

export class PostponedAnswers {
  readonly #byKind = new Map<StaggeredClients, Postponed>();
  readonly #cleared = new Set<StaggeredClients>();

  get all(): Answer[] {
    return [...this.#byKind.values()].flatMap(({ answers }) => answers);
  }

  has(kind: StaggeredClients): boolean {
    return this.#byKind.has(kind);
  }

  /** Whether answers of this kind were postponed before, and a later fault may have corrected them. */
  wasCleared(kind: StaggeredClients): boolean {
    return this.#cleared.has(kind);
  }

  /** Returns the time for which all of them have been wrong. */
  lastedMs(nowMs: number): number {
    return Math.min(...[...this.#byKind.values()].map(({ sinceMs }) => nowMs - sinceMs));
  }

  add(kind: StaggeredClients, postponed: Postponed): void {
    this.#byKind.set(kind, postponed);
  }

  /** Keeps only these answers, and returns the first former answer of each kind that has none left. */
  keepOnly(lasting: readonly Answer[]): Answer[] {
    const cleared: Answer[] = [];
    for (const [kind, postponed] of this.#byKind) {
      const first = postponed.answers[0]!;
      postponed.answers = lasting.filter(({ client }) => kind.has(client));
      if (postponed.answers.length > 0) continue;

      postponed.endNotice?.();
      this.#byKind.delete(kind);
      this.#cleared.add(kind);
      cleared.push(first);
    }
    return cleared;
  }
}
