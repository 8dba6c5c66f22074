/**
 * The ways between the simulated nodes: how long bytes take, and when they arrive after a cut.
 *
 * Shape   a latency drawn for each link, and the list of faults. Bytes of one link never overtake each other
 *         on one connection; the connection sees to that.
 * Units   milliseconds of the virtual clock.
 */
import type { Random } from '../../core/ports/random.ts';
import type { Fault, LinkFault, LinkName } from './faults.ts';

/** Bytes take from 0 to so many milliseconds. */
const MOST_LATENCY_MS = 3;

/** Holds back the connections of one API on a link, while the other connections of the link work. */
export interface Hold {
  readonly api: number;
  /** Only the first connection that uses the API is held, so that a retry on a new one overtakes it. */
  readonly isSingle: boolean;
  /** The connections that it has caught so far. */
  readonly connections: Set<number>;
}

/** What a link does from now on, until it is set again. */
export interface LinkState {
  readonly isCut: boolean;
  readonly delayMs: number;
  /** API key → each request and response of it takes up to so much longer than those of other APIs. */
  readonly lateApis?: ReadonlyMap<number, number>;
  readonly holds?: readonly Hold[];
}

/** One direction between two nodes. */
interface Link {
  readonly faults: readonly LinkFault[];
  state: LinkState;
  /** Draw the random numbers of its latencies and of its late messages. */
  readonly latencyOwner: string;
  readonly lateOwner: string;
}

const WHOLE: LinkState = { isCut: false, delayMs: 0 };
/** The opening and the end of a connection. */
const NO_API = -1;

export class SimLinks {
  readonly #random: Random;
  readonly #faults: readonly LinkFault[];
  /** From → to. */
  readonly #links = new Map<number, Map<number, Link>>();

  constructor(random: Random, faults: readonly Fault[]) {
    this.#random = random;
    this.#faults = faults.filter((fault) => 'link' in fault);
  }

  set(from: number, to: number, state: LinkState): void {
    this.#between(from, to).state = state;
  }

  /** Lets the holds of the link catch a connection that carries a message of this API. */
  noteMessage(from: number, to: number, connection: number, api: number): void {
    for (const hold of this.#between(from, to).state.holds ?? []) {
      const hasRoom = !hold.isSingle || hold.connections.size === 0;
      if (hold.api === api && hasRoom) hold.connections.add(connection);
    }
  }

  isHeld(from: number, to: number, connection: number): boolean {
    return this.#between(from, to).state.holds?.some((hold) => hold.connections.has(connection)) === true;
  }

  /** When bytes that leave `from` now arrive at `to`. `api` is the key of the request that they belong to. */
  arrival(from: number, to: number, sentMs: number, api = NO_API): number {
    const { faults, state, latencyOwner, lateOwner } = this.#between(from, to);
    const latency = this.#random.draw(latencyOwner, MOST_LATENCY_MS + 1);
    const { isCut, delayMs, lateApis } = state;
    if (isCut) return Number.POSITIVE_INFINITY;
    let at = sentMs + latency + delayMs;
    const mostLateMs = lateApis?.get(api) ?? 0;
    if (mostLateMs > 0) at += this.#random.draw(lateOwner, mostLateMs + 1);
    for (const fault of faults) if (fault.kind === 'slow' && covers(fault, sentMs)) at += fault.latencyMs;
    for (let cut = faults.find(cutAt(at)); cut !== undefined; cut = faults.find(cutAt(at))) at = cut.untilMs;
    return at;
  }

  #between(from: number, to: number): Link {
    const known = this.#links.get(from)?.get(to);
    if (known !== undefined) return known;
    const name: LinkName = `${from}→${to}`;
    const faults = this.#faults.filter((fault) => fault.link === name);
    const link = { faults, state: WHOLE, latencyOwner: `link ${name}`, lateOwner: `late ${name}` };
    this.#links.set(from, new Map(this.#links.get(from)).set(to, link));
    return link;
  }
}

const covers = ({ fromMs, untilMs }: LinkFault, atMs: number): boolean => fromMs <= atMs && atMs < untilMs;
const cutAt =
  (atMs: number) =>
  (fault: LinkFault): boolean =>
    fault.kind === 'cut' && covers(fault, atMs);
