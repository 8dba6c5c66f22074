/**
 * Lets a case stay with the leaders that Metadata has named before. A cluster on shared storage may name
 * another node in each response, while the connections and the fetch session of a case are on one node.
 *
 * Shape   the leaders of a request come from one current Metadata response, so no former leader is used.
 */
import type { NamedPartition } from './destinations.ts';

/** The leader of each partition, in their order; `undefined` if it has none. */
type Leaders = readonly (number | undefined)[];

/** A random choice among three nodes misses a given one this many times in a row only once in 17,000. */
const mostResponses = 24;

/**
 * Reads Metadata until it names the wanted leaders, but only a limited number of times. Returns the last
 * value.
 */
export async function untilNamed<Value>(
  read: () => Promise<Value>,
  isWanted: (value: Value) => boolean,
): Promise<Value> {
  let value = await read();
  for (let responses = 1; responses < mostResponses && !isWanted(value); responses++) value = await read();
  return value;
}

export const keyOfPartition = ({ topic, partition }: NamedPartition): string => `${topic}/${partition}`;

export class KeptLeaders {
  readonly #leaders = new Map<string, number | undefined>();

  /** Reads the leaders until they are the kept ones. If these are not named again, it keeps the new ones. */
  async find(partitions: readonly NamedPartition[], read: () => Promise<Leaders>): Promise<Leaders> {
    const kept = partitions.map((each) => this.#leaders.get(keyOfPartition(each)));
    const isOther = (leader: number | undefined, at: number): boolean =>
      leader !== undefined && kept[at] !== undefined && leader !== kept[at];

    const leaders = await untilNamed(read, (found) => !found.some(isOther));
    this.keep(partitions, leaders);
    return leaders;
  }

  keep(partitions: readonly NamedPartition[], leaders: Leaders): void {
    for (const [at, partition] of partitions.entries())
      this.#leaders.set(keyOfPartition(partition), leaders[at]);
  }

  forget(): void {
    this.#leaders.clear();
  }
}
