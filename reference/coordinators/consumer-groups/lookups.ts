/**
 * When the topics of the regular expressions of a group were last looked up.
 *
 * Shape   not stored: a new coordinator looks each expression up once more.
 * Units   monotonic milliseconds.
 */
import type { Now } from '../../core/base/actor.ts';

const SHORTEST_INTERVAL_MS = 10_000;

export class Lookups {
  readonly #last = new Map<string, { readonly atMs: number; isOutdated: boolean }>();

  isDue(expression: string, now: Now): boolean {
    const last = this.#last.get(expression);
    return last === undefined || (last.isOutdated && now.monotonicMs >= last.atMs + SHORTEST_INTERVAL_MS);
  }

  done(expression: string, now: Now): void {
    this.#last.set(expression, { atMs: now.monotonicMs, isOutdated: false });
  }

  forget(expression: string): void {
    this.#last.delete(expression);
  }

  topicsChanged(): void {
    for (const last of this.#last.values()) last.isOutdated = true;
  }
}
