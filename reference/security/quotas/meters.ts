/**
 * The meters of one kind of quota: one for each group of clients that shares a limit.
 *
 * Shape   a meter is made at its first use. Under a default quota clients choose how many there are, so idle
 *         ones are removed whenever their number has doubled.
 * Source  OURS: Kafka removes a sensor that was not used for an hour. An idle meter gives the same answers as
 *         a new one.
 */

interface Meter {
  isIdle(nowMs: number): boolean;
}

const FEWEST_TO_SWEEP = 64;

export class Meters<Kind extends Meter> {
  readonly #create: () => Kind;
  readonly #meters = new Map<string, Kind>();
  #sweepAt = FEWEST_TO_SWEEP;

  constructor(create: () => Kind) {
    this.#create = create;
  }

  get size(): number {
    return this.#meters.size;
  }

  of(sharedBy: string, nowMs: number): Kind {
    const known = this.#meters.get(sharedBy);
    if (known !== undefined) return known;
    if (this.#meters.size >= this.#sweepAt) this.#sweep(nowMs);
    const meter = this.#create();
    this.#meters.set(sharedBy, meter);
    return meter;
  }

  #sweep(nowMs: number): void {
    for (const [sharedBy, meter] of this.#meters) if (meter.isIdle(nowMs)) this.#meters.delete(sharedBy);
    this.#sweepAt = Math.max(FEWEST_TO_SWEEP, 2 * this.#meters.size);
  }
}
