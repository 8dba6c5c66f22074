/**
 * The replicas of new partitions, as brokers in ZooKeeper mode place them: leaders in turn, followers with a
 * shift that grows with each lap, and every rack before one is used twice.
 *
 * Shape   a pure function. Brokers without racks are one list; otherwise the list alternates between the
 *         racks.
 * Units   `startIndex` and `shift` are random numbers below the number of brokers.
 * Errors  INVALID_PARTITIONS and INVALID_REPLICATION_FACTOR; UNKNOWN_SERVER_ERROR if only some brokers have a
 *         rack.
 * Source  kafka@3.9:server-common/src/main/java/org/apache/kafka/admin/AdminUtils.java#assignReplicasToBrokers;
 *         KIP-36
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';

export interface PlaceableBroker {
  readonly id: number;
  readonly rack: string | null | undefined;
}

export interface PlacementStart {
  readonly startIndex: number;
  readonly shift: number;
  /** The number of the first new partition. */
  readonly firstPartition?: number;
}

/**
 * Returns a replica list for each new partition: leaders in round-robin order, and followers shifted from
 * there, across racks if the brokers have any.
 */
export function placeReplicas(
  partitions: number,
  replicationFactor: number,
  brokers: readonly PlaceableBroker[],
  { startIndex, shift, firstPartition = 0 }: PlacementStart,
): readonly (readonly number[])[] | ApiError {
  const error = checkPlacement(partitions, replicationFactor, brokers);
  if (error !== undefined) return error;

  const hasRacks = brokers.some(({ rack }) => rack != null);
  const list = hasRacks ? alternatingRacks(brokers) : brokers;
  return Array.from({ length: partitions }, (_, at) => {
    const partition = firstPartition + at;
    const laps =
      Math.floor(partition / list.length) - Math.floor(Math.max(0, firstPartition - 1) / list.length);
    const first = (partition + startIndex) % list.length;
    return hasRacks
      ? acrossRacks(list, replicationFactor, first, shift + laps)
      : Array.from({ length: replicationFactor }, (_unused, replica) =>
          replica === 0 ? list[first]!.id : followerAt(list, first, shift + laps, replica - 1).id,
        );
  });
}

/**
 * Returns an error if a number is not positive, there are too few brokers, or only some brokers have a rack.
 */
function checkPlacement(
  partitions: number,
  replicationFactor: number,
  brokers: readonly PlaceableBroker[],
): ApiError | undefined {
  if (partitions <= 0)
    return apiError(errorCodes.INVALID_PARTITIONS, 'Number of partitions must be larger than 0.');
  const invalid = (why: string): ApiError => apiError(errorCodes.INVALID_REPLICATION_FACTOR, why);
  if (replicationFactor <= 0) return invalid('Replication factor must be larger than 0.');
  if (replicationFactor > brokers.length)
    return invalid(
      `Replication factor: ${replicationFactor} larger than available brokers: ${brokers.length}.`,
    );

  const withRack = brokers.filter(({ rack }) => rack != null).length;
  if (withRack === 0 || withRack === brokers.length) return undefined; // STM-026
  const what = 'Not all brokers have rack information for replica rack aware assignment.';
  return apiError(errorCodes.UNKNOWN_SERVER_ERROR, what);
}

/**
 * The broker for a follower: `shift + step + 1` places after the leader at `first`, wrapping around without
 * the leader.
 */
function followerAt(
  list: readonly PlaceableBroker[],
  first: number,
  shift: number,
  step: number,
): PlaceableBroker {
  return list[(first + 1 + ((shift + step) % (list.length - 1))) % list.length]!;
}

/** One broker of each rack in turn, racks by name and brokers by id. */
function alternatingRacks(brokers: readonly PlaceableBroker[]): readonly PlaceableBroker[] {
  const sorted = [...brokers].sort((a, b) => a.id - b.id);
  const racks = [...Map.groupBy(sorted, ({ rack }) => rack!)].sort(([a], [b]) => (a < b ? -1 : 1));
  const depth = Math.max(...racks.map(([, ofRack]) => ofRack.length));
  return Array.from({ length: depth }, (_, at) => racks.flatMap(([, ofRack]) => ofRack[at] ?? [])).flat();
}

/**
 * Chooses the replicas of one partition, with the broker at `first` as leader. No rack is used twice before
 * all are used.
 */
function acrossRacks(
  list: readonly PlaceableBroker[],
  replicationFactor: number,
  first: number,
  shift: number,
): number[] {
  const racks = new Set(list.map(({ rack }) => rack)).size;
  const chosen = [list[first]!];
  const usedRacks = new Set([list[first]!.rack]);
  for (let step = 0; chosen.length < replicationFactor; step++) {
    const broker = followerAt(list, first, shift * racks, step);
    const isNewRack = !usedRacks.has(broker.rack) || usedRacks.size === racks;
    if (!isNewRack || chosen.includes(broker)) continue;
    chosen.push(broker);
    usedRacks.add(broker.rack); // STM-025
  }
  return chosen.map(({ id }) => id);
}
