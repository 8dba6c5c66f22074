/**
 * Chooses the brokers of new partitions in KRaft mode: racks in turn, and in each rack brokers in turn, both
 * from a random start.
 *
 * Shape   one replica list per partition; the first is the preferred leader. Brokers without a rack count as
 *         one rack.
 * Errors  `ApiError`, with Kafka's error code and message.
 * Source  kafka 4.3.1: metadata/src/main/java/org/apache/kafka/metadata/placement/StripedReplicaPlacer.java
 */
import { assert } from '../../core/base/assert.ts';
import type { Random } from '../../core/ports/random.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import type { BrokerImage, MetadataImage } from '../metadata/image.ts';

/** A random number below the bound. */
type Draw = (bound: number) => number;

/**
 * Chooses a replica list for each new partition, spread over racks and brokers, or returns
 * INVALID_REPLICATION_FACTOR.
 * @requirement TOP-043 TOP-044
 */
export function placeReplicas(
  partitions: number,
  replicationFactor: number,
  { brokers }: Pick<MetadataImage, 'brokers'>,
  random: Pick<Random, 'draw'>,
): readonly (readonly number[])[] | ApiError {
  if (replicationFactor < 1) {
    const what = `Invalid replication factor ${replicationFactor}`;
    return apiError(38, `${what}: the replication factor must be positive.`); // TOP-038
  }

  const usable = [...brokers.values()].filter((broker) => !broker.inControlledShutdown); // TOP-050
  const error = checkPlacement(replicationFactor, usable);
  if (error !== undefined) return apiError(38, error);
  const stripes = new Stripes(usable, (bound) => random.draw('placement', bound));
  return Array.from({ length: partitions }, () => stripes.next(replicationFactor));
}

/** Returns an error message if all brokers are fenced, or there are fewer than the replication factor. */
function checkPlacement(replicationFactor: number, usable: readonly BrokerImage[]): string | undefined {
  const what = `Unable to replicate the partition ${replicationFactor} time(s):`;
  if (!usable.some((broker) => !broker.fenced)) return `${what} All brokers are currently fenced.`;
  if (replicationFactor <= usable.length) return undefined;
  return (
    `${what} The target replication factor of ${replicationFactor} cannot be reached because only ` +
    `${usable.length} broker(s) are registered or some brokers have all their log directories cordoned.`
  );
}

/** Brokers in round-robin order. Each round starts one broker further. */
class BrokerRing {
  readonly #brokers: number[];
  #start: number;
  #round = 0;
  #taken = 0;

  constructor(brokers: readonly BrokerImage[], draw: Draw) {
    this.#brokers = brokers.map(({ id }) => id).sort((a, b) => a - b);
    this.#start = brokers.length === 0 ? 0 : draw(brokers.length);
  }

  /**
   * Returns the next broker for the partition with this round-robin number, or `undefined` if that partition
   * has taken all.
   */
  next(round: number): number | undefined {
    if (round !== this.#round) {
      this.#round = round;
      this.#taken = 0;
      this.#start += 1;
    }
    if (this.#taken === this.#brokers.length) return undefined;
    return this.#brokers[(this.#start + this.#taken++) % this.#brokers.length];
  }

  shuffle(draw: Draw): void {
    shuffle(this.#brokers, draw);
  }
}

interface Rack {
  readonly fenced: BrokerRing;
  readonly unfenced: BrokerRing;
}

/** Places one partition after another, with racks and brokers in round-robin order. */
class Stripes {
  readonly #draw: Draw;
  readonly #racks: readonly Rack[];
  /** Sorted by name, until all brokers had their turn. */
  readonly #order: Rack[];
  readonly #unfencedCount: number;
  #firstRack: number;
  #round = 0;

  /** Groups the brokers by rack, and draws the first rack and the first brokers of each. */
  constructor(brokers: readonly BrokerImage[], draw: Draw) {
    this.#draw = draw;
    this.#unfencedCount = brokers.filter(({ fenced }) => !fenced).length;

    const byName = new Map<string, BrokerImage[]>();
    for (const broker of brokers) {
      const name = broker.rack ?? '';
      byName.set(name, [...(byName.get(name) ?? []), broker]);
    }

    const racks = [...byName].map(([name, ofRack]): [string, Rack] => {
      const fenced = new BrokerRing(
        ofRack.filter((broker) => broker.fenced),
        draw,
      );
      const unfenced = new BrokerRing(
        ofRack.filter((broker) => !broker.fenced),
        draw,
      );
      return [name, { fenced, unfenced }];
    });

    this.#racks = racks.map(([, rack]) => rack);
    this.#order = racks.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, rack]) => rack);
    this.#firstRack = draw(racks.length);
  }

  /**
   * The replicas of the next partition: a leader that is not fenced, then one broker of each rack until there
   * are enough.
   */
  next(replicationFactor: number): number[] {
    if (this.#round === this.#unfencedCount && this.#unfencedCount > 1) this.#shuffle();
    const round = this.#round;
    const { length } = this.#order;
    const rackAt = (step: number): Rack => this.#order[(this.#firstRack + step) % length]!;

    let leader: number | undefined;
    let leaderStep = -1;
    while (leader === undefined) {
      leaderStep += 1;
      assert(leaderStep < length, 'a broker that is not fenced has a turn in each round');
      leader = rackAt(leaderStep).unfenced.next(round);
    }

    const replicas = [leader];
    for (let step = 0; replicas.length < replicationFactor; step++) {
      if (step === leaderStep) continue; // TOP-042
      const { fenced, unfenced } = rackAt(step);
      const next = unfenced.next(round) ?? fenced.next(round); // GUA-005
      if (next !== undefined) replicas.push(next);
    }

    this.#round += 1; // GUA-006
    this.#firstRack = (this.#firstRack + 1) % length;
    return replicas;
  }

  /** Shuffles after each full round, so that the next partitions get other combinations of brokers. */
  #shuffle(): void {
    shuffle(this.#order, this.#draw);
    for (const { fenced, unfenced } of this.#racks) {
      fenced.shuffle(this.#draw);
      unfenced.shuffle(this.#draw);
    }
    this.#round = 0;
  }
}

function shuffle<Item>(items: Item[], draw: Draw): void {
  for (let last = items.length - 1; last > 0; last--) {
    const other = draw(last + 1);
    [items[last], items[other]] = [items[other]!, items[last]!];
  }
}
