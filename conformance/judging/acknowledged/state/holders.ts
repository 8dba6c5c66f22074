/**
 * Remembers which nodes were seen to hold the committed offsets, as coordinators or in the ISR of
 * `__consumer_offsets`, between two faults or repairs. If other nodes took over while one was down, they had
 * the commits, so a wipe of that node excuses no loss.
 */
import type { DecodedExchange } from './scope.ts';

interface Sighting extends Pick<DecodedExchange, 'sentMs' | 'atMs'> {
  readonly nodes: readonly number[];
}

export class Holders {
  readonly #sightings = new Map<string, Sighting>();

  /** Notes that a response shows only these nodes to be in charge. */
  note({ sentMs, atMs, lastFaultMs }: DecodedExchange, nodes: readonly number[]): void {
    if (lastFaultMs !== undefined) this.#sightings.set(`${lastFaultMs} ${nodes}`, { sentMs, atMs, nodes });
  }

  /** Whether other nodes were in charge without this one at some time in this period. */
  wereWithout(node: number, fromMs: number, toMs: number): boolean {
    return [...this.#sightings.values()].some(
      ({ sentMs, atMs, nodes }) => fromMs < sentMs && atMs < toMs && !nodes.includes(node),
    );
  }
}
