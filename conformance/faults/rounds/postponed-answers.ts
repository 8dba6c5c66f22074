/**
 * Keeps the wrong answers that a lagging node may still explain, so that further faults can be injected
 * before `compare-state.ts` decides them. They are grouped by *kind*: all clients that follow the same script
 * of requests. The clients of such a kind change nothing meanwhile, so the right answers stay the same.
 */

import type { Answer } from './scripts/scripted-client.ts';
import type { StaggeredClients } from './scripts/staggered-clients.ts';

/** The wrong answers of one kind of client. */
export interface Postponed {
  answers: readonly Answer[];
  /**
   * Since when they have been wrong. It is absent while no node that has given one of them answers. A node
   * that returns may lag anew.
   */
  sinceMs: number | undefined;
  /**
   * Set once they have outlasted the usual lag. `endNotice` withdraws the notice that the run is waiting for
   * them.
   */
  lasting?: { readonly endNotice: (() => void) | undefined };
}

export class PostponedAnswers {
  readonly #byKind = new Map<StaggeredClients, Postponed>();

  get all(): Postponed[] {
    return [...this.#byKind.values()];
  }

  has(kind: StaggeredClients): boolean {
    return this.#byKind.has(kind);
  }

  /** Adds those of the answers that belong to this kind, if there are any. */
  add(kind: StaggeredClients, wrong: readonly Answer[], sinceMs: number): void {
    const answers = wrong.filter(({ client }) => kind.has(client));
    if (answers.length > 0) this.#byKind.set(kind, { answers, sinceMs });
  }

  /** Replaces the answers of the repeated entries by those that remain, and returns the emptied entries. */
  update(repeated: readonly Postponed[], remaining: readonly Answer[]): Postponed[] {
    const emptied: Postponed[] = [];
    for (const [kind, postponed] of this.#byKind) {
      if (!repeated.includes(postponed)) continue;

      const answers = remaining.filter(({ client }) => kind.has(client));
      if (answers.length > 0) {
        postponed.answers = answers;
        continue;
      }
      postponed.lasting?.endNotice?.();
      this.#byKind.delete(kind);
      emptied.push(postponed);
    }
    return emptied;
  }
}

export const answersOf = (entries: readonly Postponed[]): Answer[] =>
  entries.flatMap(({ answers }) => answers);
