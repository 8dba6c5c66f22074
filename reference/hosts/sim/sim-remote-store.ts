/**
 * The remote tier in the simulator: objects in memory, which all nodes share and which outlive them.
 *
 *     cluster.remote.set({ delayMs: 200, failPercent: 30, latePercent: 50 });
 *     cluster.remote.harm(cluster.remote.keys()[0], 'shorten');
 *
 * Shape   a call takes effect at one drawn time, and its node hears the result at a later one. `SimCluster`
 *         decides when a result that is due is delivered.
 * Units   milliseconds of the virtual clock.
 */
import { assert } from '../../core/base/assert.ts';
import { DiskFault } from '../../core/ports/disk.ts';
import type { FileRegion, OutgoingPart } from '../../core/ports/network.ts';
import type { Random } from '../../core/ports/random.ts';
import type {
  ByteRange,
  RemoteCall,
  RemoteFailure,
  RemoteReadResult,
  RemoteStore,
} from '../../core/ports/remote-store.ts';
import { readParts } from './read-parts.ts';

export type RemoteOperation = 'put' | 'get' | 'remove';

/** What the store does with the calls from now on, until it is set again. `{}` is a store without faults. */
export interface RemoteState {
  /** Each call takes so much longer. With `Infinity` it never ends. */
  readonly delayMs?: number;
  /** So many of 100 calls fail. */
  readonly failPercent?: number;
  /** So many of 100 failed writes and removals take effect after the failure was reported. */
  readonly latePercent?: number;
  /** Other operations have no faults. */
  readonly only?: readonly RemoteOperation[];
}

/** A result that a node has not heard yet. */
export interface RemoteAnswer {
  readonly node: number;
  readonly dueMs: number;
  deliver(): void;
}

interface Effect {
  readonly atMs: number;
  apply(): void;
}

interface Call<Result> {
  readonly node: number;
  readonly operation: RemoteOperation;
  readonly perform: () => Result | RemoteFailure;
  readonly done: (result: Result | RemoteFailure) => void;
  readonly regions?: readonly FileRegion[];
}

/** The way to the store, and the way back, each take from 0 to so many milliseconds. */
const MOST_LATENCY_MS = 5;
const MOST_LATENESS_MS = 5_000;
const DONE = { kind: 'done' } as const;
const FAILED: RemoteFailure = { kind: 'failed', reason: 'the simulated remote tier has failed' };

export class SimRemoteStore {
  /** How many calls the nodes have made. */
  readonly calls: Record<RemoteOperation, number> = { put: 0, get: 0, remove: 0 };
  /** Called when a node asks for a removal. */
  removing: ((node: number, key: string) => void) | undefined;
  readonly #random: Random;
  readonly #nowMs: () => number;
  readonly #objects = new Map<string, Uint8Array>();
  readonly #answers = new Set<RemoteAnswer>();
  /** The earliest first. */
  readonly #effects: Effect[] = [];
  #state: RemoteState = {};

  constructor(random: Random, nowMs: () => number) {
    this.#random = random;
    this.#nowMs = nowMs;
  }

  set(state: RemoteState): void {
    this.#state = state;
  }

  keys(): string[] {
    this.#catchUp();
    return [...this.#objects.keys()].sort();
  }

  object(key: string): Uint8Array | undefined {
    this.#catchUp();
    return this.#objects.get(key);
  }

  /** Replaces an object behind the nodes; `undefined` removes it. */
  setObject(key: string, bytes: Uint8Array | undefined): void {
    this.#catchUp();
    if (bytes === undefined) this.#objects.delete(key);
    else this.#objects.set(key, bytes);
  }

  /**
   * `shorten` cuts the object at a drawn position, `damage` flips a drawn bit. Returns the object as it was.
   */
  harm(key: string, how: 'lose' | 'shorten' | 'damage'): Uint8Array {
    const whole = this.object(key);
    assert(whole !== undefined, `the remote object ${key} exists`);
    const position = this.#random.draw('harm', whole.length);
    const harmed = whole.slice(0, how === 'shorten' ? position : whole.length);
    if (how === 'damage' && whole.length > 0) harmed[position]! ^= 1 << this.#random.draw('harm', 8);
    this.setObject(key, how === 'lose' ? undefined : harmed);
    return whole;
  }

  /** In the order of their calls. */
  get answers(): ReadonlySet<RemoteAnswer> {
    return this.#answers;
  }

  /** The node has ended and hears no result. Its calls still take effect. */
  hangUp(node: number): void {
    for (const answer of this.#answers) if (answer.node === node) this.#answers.delete(answer);
  }

  portOf(node: number): RemoteStore {
    return {
      put: (key, parts, done) => {
        const regions = parts.filter((part): part is FileRegion => !(part instanceof Uint8Array));
        const content = contentOf(parts);
        const perform = (): typeof DONE | RemoteFailure => {
          if (!(content instanceof Uint8Array)) return content;
          this.#objects.set(key, content);
          return DONE;
        };
        return this.#call({ node, operation: 'put', perform, done, regions });
      },
      get: (key, range, done) =>
        this.#call({ node, operation: 'get', perform: () => this.#read(key, range), done }),
      remove: (key, done) => {
        this.removing?.(node, key);
        const perform = (): typeof DONE => {
          this.#objects.delete(key);
          return DONE;
        };
        return this.#call({ node, operation: 'remove', perform, done });
      },
    };
  }

  #read(key: string, range: ByteRange | undefined): RemoteReadResult {
    const bytes = this.#objects.get(key);
    if (bytes === undefined) return { kind: 'missing' };
    return { kind: 'done', bytes: bytes.slice(range?.position, range && range.position + range.length) };
  }

  #call<Result>({ node, operation, perform, done, regions = [] }: Call<Result>): RemoteCall {
    this.calls[operation] += 1;
    const state = this.#state.only?.includes(operation) === false ? {} : this.#state;
    const { delayMs = 0, failPercent = 0, latePercent = 0 } = state;
    const draw = (bound: number): number => this.#random.draw(`node ${node}`, bound);
    const arrivalMs = this.#nowMs() + delayMs + draw(MOST_LATENCY_MS + 1);
    const dueMs = arrivalMs + draw(MOST_LATENCY_MS + 1);
    let result: Result | RemoteFailure = FAILED;
    const succeed = (): void => {
      result = perform();
    };
    if (draw(100) >= failPercent) this.#plan({ atMs: arrivalMs, apply: succeed });
    else if (draw(100) < latePercent)
      this.#plan({ atMs: dueMs + 1 + draw(MOST_LATENESS_MS), apply: perform });
    const cancel = (): void => {
      if (this.#answers.delete(answer)) for (const region of regions) region.release();
    };
    const deliver = (): void => {
      this.#catchUp();
      cancel();
      done(result);
    };
    const answer: RemoteAnswer = { node, dueMs, deliver };
    this.#answers.add(answer);
    return { cancel };
  }

  #plan(effect: Effect): void {
    if (effect.atMs === Number.POSITIVE_INFINITY) return;
    this.#effects.splice(this.#effects.findLastIndex(({ atMs }) => atMs <= effect.atMs) + 1, 0, effect);
  }

  /** Effects are applied when somebody looks, in the order of their times. */
  #catchUp(): void {
    while (this.#effects[0] !== undefined && this.#effects[0].atMs <= this.#nowMs())
      this.#effects.shift()!.apply();
  }
}

/** The regions stay pinned until the result is delivered, as during a real upload. */
function contentOf(parts: readonly OutgoingPart[]): Uint8Array | RemoteFailure {
  const pinned = parts.map((part) =>
    part instanceof Uint8Array ? part : { ...part, release: (): void => undefined },
  );
  try {
    return readParts(pinned);
  } catch (error) {
    if (error instanceof DiskFault) return { kind: 'failed', reason: error.message };
    throw error;
  }
}
