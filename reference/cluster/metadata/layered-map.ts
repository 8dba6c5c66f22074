/**
 * A map that begins as another one and keeps its own changes apart, so that making it costs nothing.
 *
 *     const ahead = new LayeredMap(committed);       // reads `committed` where it has not changed
 *     ahead.set('a', 1); ahead.merged();             // writes the changes into `committed`, and returns it
 *
 * Shape   the order of a Map: a key keeps its place while its value changes. The map below may change too, if
 *         it repeats changes that this one has.
 */

/** What the maps of an image can do. */
export interface ChangeableMap<Key, Value> extends ReadonlyMap<Key, Value> {
  set(key: Key, value: Value): unknown;
  delete(key: Key): boolean;
}

const GONE = Symbol('gone');

export class LayeredMap<Key, Value extends {}> implements ChangeableMap<Key, Value> {
  readonly #below: ChangeableMap<Key, Value>;
  readonly #changes = new Map<Key, Value | typeof GONE>();

  constructor(below: ChangeableMap<Key, Value>) {
    this.#below = below;
  }

  get(key: Key): Value | undefined {
    const own = this.#changes.get(key);
    if (own === undefined) return this.#below.get(key);
    return own === GONE ? undefined : own;
  }

  has(key: Key): boolean {
    return this.get(key) !== undefined;
  }

  set(key: Key, value: Value): void {
    this.#changes.set(key, value);
  }

  delete(key: Key): boolean {
    const isThere = this.has(key);
    if (isThere) this.#changes.set(key, GONE);
    return isThere;
  }

  /** Counts the changes, not the map below. */
  get size(): number {
    let size = this.#below.size;
    for (const [key, own] of this.#changes) size += Number(own !== GONE) - Number(this.#below.has(key));
    return size;
  }

  *entries(): MapIterator<[Key, Value]> {
    for (const [key, value] of this.#below) {
      const own = this.#changes.get(key) ?? value;
      if (own !== GONE) yield [key, own];
    }
    for (const [key, own] of this.#changes) if (own !== GONE && !this.#below.has(key)) yield [key, own];
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.entries();
  }

  *keys(): MapIterator<Key> {
    for (const [key] of this) yield key;
  }

  *values(): MapIterator<Value> {
    for (const [, value] of this) yield value;
  }

  forEach(visit: (value: Value, key: Key, map: ReadonlyMap<Key, Value>) => void): void {
    for (const [key, value] of this) visit(value, key, this);
  }

  /** The values that were set here and are still there. */
  *changed(): Generator<Value> {
    for (const own of this.#changes.values()) if (own !== GONE) yield own;
  }

  /** Writes the changes into the map below, and returns it. */
  merged(): ChangeableMap<Key, Value> {
    for (const [key, own] of this.#changes) {
      if (own === GONE) this.#below.delete(key);
      else this.#below.set(key, own);
    }
    return this.#below;
  }
}

/** The map without layers: changes that were kept apart are in it. */
export const merged = <Key, Value extends {}>(map: ChangeableMap<Key, Value>): ChangeableMap<Key, Value> =>
  map instanceof LayeredMap ? map.merged() : map;
