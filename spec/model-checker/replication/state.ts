/**
 * The state of one replicated partition, reduced to what decides whether committed records survive.
 *
 * Shape   replicas are numbered from 0. A record is its id and the leader epoch in which it was written;
 *         offsets are places in a log.
 * Source  the TLA+ model of Jason Gustafson, github.com/hachikuji/kafka-specification (Apache License 2.0),
 *         restated.
 */

/** Limits that keep the number of states finite. */
export interface Bounds {
  readonly replicas: number;
  readonly logSize: number;
  readonly records: number;
  /** The highest leader epoch; the first is 0. */
  readonly maxEpoch: number;
}

export const none = -1;

/** A set of replicas. Only the functions below know that it is a bit mask. */
export type ReplicaSet = number & { readonly brand: 'ReplicaSet' };

export const has = (set: ReplicaSet, replica: number): boolean => ((set >> replica) & 1) === 1;
export const add = (set: ReplicaSet, replica: number): ReplicaSet => (set | (1 << replica)) as ReplicaSet;
export const drop = (set: ReplicaSet, replica: number): ReplicaSet => (set & ~(1 << replica)) as ReplicaSet;
export const setOf = (replicas: readonly number[]): ReplicaSet => replicas.reduce(add, 0 as ReplicaSet);

const memberLists: (readonly number[])[] = [];

export function members(set: ReplicaSet): readonly number[] {
  memberLists[set] ??= Array.from({ length: 32 - Math.clz32(set) }, (_, at) => at).filter((at) =>
    has(set, at),
  );
  return memberLists[set];
}

export interface Entry {
  readonly id: number;
  readonly epoch: number;
}

/** Leader and ISR of the partition, as the controller knows them or as a LeaderAndIsr request says. */
export interface Leadership {
  readonly leader: number;
  readonly isr: ReplicaSet;
}

/** A replica, with the leadership that it has heard of last. */
export interface Replica extends Leadership {
  readonly log: readonly Entry[];
  readonly highWatermark: number;
  readonly leaderEpoch: number;
}

export interface State {
  /** The number of records written so far, which is the id of the next one. */
  readonly written: number;
  readonly replicas: readonly Replica[];
  /** LeaderAndIsr requests by leader epoch. They may arrive late, twice or never. */
  readonly requests: readonly Leadership[];
  readonly controller: Leadership;
}

export function initialState({ replicas }: Bounds): State {
  const all = Array.from({ length: replicas }, (_, at) => at);
  const fresh = { log: [], highWatermark: 0, leaderEpoch: none, leader: none, isr: setOf([]) };
  return {
    written: 0,
    replicas: all.map(() => fresh),
    requests: [],
    controller: { leader: none, isr: setOf(all) },
  };
}

export const endOffset = (replica: Replica): number => replica.log.length;

/** The replica believes that it leads. It accepts writes as long as it does. */
export const isLeader = (state: State, replica: number): boolean =>
  state.replicas[replica]!.leader === replica;

/** Both replicas have the same record at the offset. */
export const agreeAt = (one: Replica, other: Replica, offset: number): boolean =>
  one.log[offset] !== undefined && one.log[offset].id === other.log[offset]?.id;

export function withReplica(state: State, replica: number, change: Partial<Replica>): State {
  const replicas = state.replicas.slice();
  replicas[replica] = { ...replicas[replica]!, ...change };
  return { ...state, replicas };
}

/**
 * The records below the high watermark of each leader are on every replica of the ISR that `isrOf` gives for
 * it.
 */
const committedIsOn =
  (isrOf: (state: State, leader: Replica) => ReplicaSet) =>
  (state: State): boolean =>
    state.replicas.every((leader, at) => {
      if (leader.leader !== at || leader.highWatermark === 0) return true;
      return members(isrOf(state, leader)).every((follower) => {
        for (let offset = 0; offset < leader.highWatermark; offset++)
          if (!agreeAt(leader, state.replicas[follower]!, offset)) return false;
        return true;
      });
    });

export const invariants = {
  /** Broken if a leader has committed a record that a member of the ISR it knows lacks. */
  WeakIsr: committedIsOn((_, leader) => leader.isr),
  /** Broken if a leader has committed a record that a replica lacks which the controller may elect. */
  StrongIsr: committedIsOn(({ controller }) => controller.isr),
  LeaderInIsr: ({ controller: { leader, isr } }: State): boolean => leader === none || has(isr, leader),
};
