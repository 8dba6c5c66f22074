/**
 * A fault that the proxy injects: a function that replaces the responses to one API, with a count of how
 * often the client has met it.
 */
import type { Tree } from '../../../wire/tree.ts';
import { Situation } from './situation.ts';

/** A request of the client, as it has arrived at the proxy of one broker. */
export interface Call {
  readonly api: string;
  readonly version: number;
  readonly node: number;
  readonly request: Tree;
  /**
   * Sends the request to the broker and returns its answer; the arguments choose another broker or request.
   * It is sent once, however often this is called.
   */
  forward(node?: number, request?: Tree): Promise<Tree>;
}

/**
 * An answer, a closed connection, no answer until the client repeats the request, or `undefined` for a
 * request that is left alone.
 */
export type Reaction = Tree | 'close' | 'silence' | undefined;

export interface FaultOptions {
  /** By default it lasts until `end`. */
  readonly times?: number;
  /**
   * Why a correct client may never meet the fault. With this reason such a case is inapplicable, and without
   * one it is inconclusive.
   */
  readonly unless?: string;
  /** It only keeps the answers consistent with another fault, so the client need not meet it. */
  readonly isOptional?: boolean;
  /** Faults that are added later come before it. */
  readonly isFallback?: boolean;
}

/** A change of the proxy's answers to one API, as `proxy.on` returns it. */
export class Fault {
  readonly api: string;
  readonly react: (call: Call) => Reaction | Promise<Reaction>;
  /** Records whether the client has met the fault, which the case needs for a verdict. */
  readonly situation: Situation;
  readonly isFallback: boolean;
  /** How often the client has met it. */
  count = 0;
  #times: number;

  constructor(
    api: string,
    react: Fault['react'],
    { times = Number.POSITIVE_INFINITY, unless, isFallback = false }: FaultOptions,
  ) {
    this.api = api;
    this.react = react;
    this.situation = new Situation({ what: `the changed answer to ${api}`, unless });
    this.isFallback = isFallback;
    this.#times = times;
  }

  /** Whether it still applies: it was not ended, and has occurred fewer than `times` times. */
  get isActive(): boolean {
    return this.count < this.#times;
  }

  /** Ends the fault, so that later requests are left alone. */
  end(): void {
    this.#times = 0;
  }
}
