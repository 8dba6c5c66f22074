/**
 * Breadth-first search through all states of a model, with the shortest way to each broken invariant.
 *
 * Shape   a state is kept as the words that its layout gives it, with the number of its predecessor. States
 *         that a layout packs alike are one state, so a counterexample is found again from the initial state,
 *         with the names that it has there.
 */

/** Emits each state that the rule can lead to; `by` is what took part. */
type Rule<State, Bounds> = (
  state: State,
  emit: (next: State, ...by: number[]) => void,
  bounds: Bounds,
) => void;

export interface Layout<State> {
  readonly words: number;
  pack(state: State, into: Uint32Array): void;
  unpack(words: Uint32Array): State;
}

export interface Model<State, Bounds> {
  readonly bounds: Bounds;
  readonly initial: State;
  readonly layout: Layout<State>;
  readonly rules: Readonly<Record<string, Rule<State, Bounds>>>;
  readonly invariants: Readonly<Record<string, (state: State) => boolean>>;
}

export interface Step<State> {
  readonly rule: string;
  readonly by: readonly number[];
  readonly state: State;
}

export interface Exploration<State> {
  readonly states: number;
  /** The number of distances from the initial state; one more than the longest of them. */
  readonly levels: number;
  /** The shortest counterexample of each broken invariant. */
  readonly broken: Readonly<Record<string, readonly Step<State>[]>>;
  /** False if the search ended at `mostStates`. */
  readonly isComplete: boolean;
}

/** Searches until every invariant is broken or no new state is left. */
export function explore<State, Bounds>(
  model: Model<State, Bounds>,
  mostStates = Number.POSITIVE_INFINITY,
): Exploration<State> {
  const { layout, bounds } = model;
  const table = new StateTable(layout.words);
  const rules = Object.values(model.rules);
  const open = new Map(Object.entries(model.invariants));
  const broken: Record<string, readonly Step<State>[]> = {};
  const key = new Uint32Array(layout.words);

  const visit = (state: State, parent: number): void => {
    layout.pack(state, key);
    const found = table.add(key, parent);
    if (found < 0) return;
    for (const [name, holds] of open)
      if (!holds(state)) {
        open.delete(name);
        broken[name] = retrace(model, table, found);
      }
  };
  visit(model.initial, -1);
  let [levels, at, levelEnd] = [0, 0, 0];
  for (; at < table.size && open.size > 0 && table.size < mostStates; at++) {
    if (at === levelEnd) {
      levels++;
      levelEnd = table.size;
    }
    const state = layout.unpack(table.wordsOf(at));
    const parent = at;
    const emit = (next: State): void => visit(next, parent);
    for (const rule of rules) rule(state, emit, bounds);
  }
  return { states: table.size, levels, broken, isComplete: at === table.size || open.size === 0 };
}

/** Repeats the way to a state from the initial one. */
function retrace<State, Bounds>(
  { layout, bounds, rules, initial }: Model<State, Bounds>,
  table: StateTable,
  found: number,
): Step<State>[] {
  const way: number[] = [];
  for (let at = found; at > 0; at = table.parentOf(at)) way.unshift(at);
  const steps: Step<State>[] = [];
  const key = new Uint32Array(layout.words);
  for (const at of way) {
    const wanted = table.wordsOf(at);
    let step: Step<State> | undefined;
    for (const [rule, apply] of Object.entries(rules)) {
      const emit = (state: State, ...by: number[]): void => {
        if (step) return;
        layout.pack(state, key);
        if (key.every((word, index) => word === wanted[index])) step = { rule, by, state };
      };
      apply(steps.at(-1)?.state ?? initial, emit, bounds);
    }
    if (!step) throw new Error('the layout gives the same encoding to states that behave differently');
    steps.push(step);
  }
  return steps;
}

/** A set of packed states in the order of their arrival, as a hash table with open addressing. */
class StateTable {
  readonly #width: number;
  #words: Uint32Array;
  #parents: Int32Array;
  /** One more than the number of the state that has the place; 0 is free. */
  #places = new Int32Array(1 << 12);
  size = 0;

  constructor(width: number) {
    this.#width = width;
    this.#words = new Uint32Array(width << 11);
    this.#parents = new Int32Array(1 << 11);
  }

  /** Returns the number of the new state, or -1 for a known one. */
  add(key: Uint32Array, parent: number): number {
    const mask = this.#places.length - 1;
    let place = hashOf(key, 0, this.#width) & mask;
    for (let known = this.#places[place]!; known !== 0; known = this.#places[place]!) {
      if (this.#isAt(known - 1, key)) return -1;
      place = (place + 1) & mask;
    }
    if (this.size === this.#parents.length) {
      this.#grow();
      return this.add(key, parent);
    }
    this.#words.set(key, this.size * this.#width);
    this.#parents[this.size] = parent;
    this.#places[place] = ++this.size;
    return this.size - 1;
  }

  wordsOf(at: number): Uint32Array {
    return this.#words.subarray(at * this.#width, (at + 1) * this.#width);
  }

  parentOf(at: number): number {
    return this.#parents[at]!;
  }

  #isAt(at: number, key: Uint32Array): boolean {
    const start = at * this.#width;
    for (let index = 0; index < this.#width; index++)
      if (this.#words[start + index] !== key[index]) return false;
    return true;
  }

  /** Doubles the room, and keeps half of the places free. */
  #grow(): void {
    const [words, parents] = [this.#words, this.#parents];
    this.#words = new Uint32Array(2 * words.length);
    this.#words.set(words);
    this.#parents = new Int32Array(2 * parents.length);
    this.#parents.set(parents);
    this.#places = new Int32Array(2 * this.#places.length);
    const mask = this.#places.length - 1;
    for (let at = 0; at < this.size; at++) {
      let place = hashOf(this.#words, at * this.#width, this.#width) & mask;
      while (this.#places[place] !== 0) place = (place + 1) & mask;
      this.#places[place] = at + 1;
    }
  }
}

function hashOf(words: Uint32Array, start: number, length: number): number {
  let hash = 0x9e3779b9;
  for (let at = start; at < start + length; at++) {
    hash = Math.imul(hash ^ words[at]!, 0x85ebca6b);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
