/**
 * A tree of names and values, in which `ktck shell` shows the metadata of a cluster as if it were a file
 * system.
 *
 * Shape   `put` makes the directories of a path; names are given in order, numbers before texts.
 * Errors  none: what is not there is `undefined`.
 */
import type { Json } from '../wire/json.ts';

export type Entry = Directory | Json;

export class Directory {
  readonly #entries = new Map<string, Entry>();

  put(path: string, value: Json): void {
    const slash = path.indexOf('/');
    if (slash < 0) {
      this.#entries.set(path, value);
      return;
    }
    const name = path.slice(0, slash);
    const known = this.#entries.get(name);
    const directory = known instanceof Directory ? known : new Directory();
    this.#entries.set(name, directory);
    directory.put(path.slice(slash + 1), value);
  }

  get(name: string): Entry | undefined {
    return this.#entries.get(name);
  }

  get names(): string[] {
    return [...this.#entries.keys()].sort(inOrder);
  }

  /** Everything below as one object. */
  toJSON(): Json {
    return Object.fromEntries(
      this.names.map((name) => {
        const entry = this.#entries.get(name) as Entry;
        return [name, entry instanceof Directory ? entry.toJSON() : entry];
      }),
    );
  }
}

function inOrder(one: string, other: string): number {
  const [isNumber, isOtherNumber] = [/^\d+$/.test(one), /^\d+$/.test(other)];
  if (isNumber && isOtherNumber) return Number(one) - Number(other);
  if (isNumber !== isOtherNumber) return isNumber ? -1 : 1;
  return one < other ? -1 : 1;
}
