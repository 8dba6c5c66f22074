/**
 * How the state of a partition is packed. States that differ only in the names of the replicas are packed
 * alike.
 *
 * Shape   the replicas are sorted by what does not depend on names. Where that leaves several orders, the
 *         smallest result counts.
 */
import type { Layout } from '../explore.ts';
import { Packer } from '../packing.ts';
import {
  type Bounds,
  has,
  initialState,
  type Leadership,
  members,
  none,
  type Replica,
  type ReplicaSet,
  type State,
  setOf,
} from './state.ts';

/** `order[n]` is the replica that becomes number n. */
interface Renaming {
  readonly order: readonly number[];
  readonly names: readonly number[];
  readonly sets: readonly ReplicaSet[];
}

function renaming(order: readonly number[]): Renaming {
  const names = order.map((_, replica) => order.indexOf(replica));
  const sets = Array.from({ length: 1 << order.length }, (_, set) =>
    setOf(members(set as ReplicaSet).map((replica) => names[replica]!)),
  );
  return { order, names, sets };
}

const permutations = (items: readonly number[]): number[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((first) =>
        permutations(items.filter((item) => item !== first)).map((rest) => [first, ...rest]),
      );

/** `isSymmetric: false` keeps states apart that differ in names. */
export function replicationLayout(bounds: Bounds, isSymmetric = true): Layout<State> {
  const { replicas, logSize, records, maxEpoch } = bounds;
  const epochs = maxEpoch + 1;
  const sets = 1 << replicas;
  const identity = initialState(bounds).replicas.map((_, at) => at);
  const renamings = (isSymmetric ? permutations(identity) : [identity]).map(renaming);

  const putLeadership = (
    packer: Packer,
    { leader, isr }: Leadership,
    { names, sets: renamed }: Renaming,
  ): void => {
    packer.put(leader === none ? 0 : 1 + names[leader]!, replicas + 1);
    packer.put(renamed[isr]!, sets);
  };
  const takeLeadership = (packer: Packer): Leadership => ({
    leader: packer.take(replicas + 1) - 1,
    isr: packer.take(sets) as ReplicaSet,
  });

  function putState(packer: Packer, state: State, by: Renaming): void {
    packer.put(state.written, records + 1);
    packer.put(state.requests.length, epochs + 1);
    for (let epoch = 0; epoch < epochs; epoch++)
      putLeadership(packer, state.requests[epoch] ?? noRequest, by);
    putLeadership(packer, state.controller, by);
    for (const at of by.order) {
      const replica = state.replicas[at]!;
      putLeadership(packer, replica, by);
      packer.put(replica.leaderEpoch + 1, epochs + 1);
      packer.put(replica.highWatermark, logSize + 1);
      for (let offset = 0; offset < logSize; offset++) {
        const entry = replica.log[offset];
        packer.put(entry === undefined ? 0 : 1 + entry.id * epochs + entry.epoch, records * epochs + 1);
      }
    }
  }

  function takeReplica(packer: Packer): Replica {
    const leadership = takeLeadership(packer);
    const leaderEpoch = packer.take(epochs + 1) - 1;
    const highWatermark = packer.take(logSize + 1);
    const log = [];
    for (let offset = 0; offset < logSize; offset++) {
      const value = packer.take(records * epochs + 1) - 1;
      if (value >= 0) log.push({ id: Math.floor(value / epochs), epoch: value % epochs });
    }
    return { ...leadership, leaderEpoch, highWatermark, log };
  }

  /** Equal for replicas that only their names may tell apart. */
  function signature({ replicas: all, controller }: State, at: number): number {
    const { leader, leaderEpoch, highWatermark, log, isr } = all[at]!;
    let sum = log.length + (logSize + 1) * highWatermark;
    for (const { id, epoch } of log) sum = sum * records * epochs + id * epochs + epoch;
    sum = (sum * (epochs + 1) + leaderEpoch + 1) * 4 + (leader === at ? 2 : 0) + (has(isr, at) ? 1 : 0);
    return sum * 4 + (controller.leader === at ? 2 : 0) + (has(controller.isr, at) ? 1 : 0);
  }

  const measure = new Packer(new Uint32Array(64));
  putState(measure, initialState(bounds), renamings[0]!);
  const length = measure.length;
  const trial = new Packer(new Uint32Array(length));

  return {
    words: length,
    pack(state, into) {
      const signatures = identity.map((at) => signature(state, at));
      let isFirst = true;
      for (const by of renamings) {
        if (isSymmetric && !isSorted(by.order, signatures)) continue;
        trial.clear();
        putState(trial, state, by);
        if (isFirst || isBelow(trial.words, into)) into.set(trial.words);
        isFirst = false;
      }
    },
    unpack(words) {
      const packer = new Packer(words);
      const written = packer.take(records + 1);
      const count = packer.take(epochs + 1);
      const requests = Array.from({ length: epochs }, () => takeLeadership(packer)).slice(0, count);
      const controller = takeLeadership(packer);
      return { written, requests, controller, replicas: identity.map(() => takeReplica(packer)) };
    },
  };
}

const noRequest: Leadership = { leader: none, isr: setOf([]) };

function isSorted(order: readonly number[], signatures: readonly number[]): boolean {
  for (let at = 1; at < order.length; at++)
    if (signatures[order[at - 1]!]! > signatures[order[at]!]!) return false;
  return true;
}

function isBelow(one: Uint32Array, other: Uint32Array): boolean {
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return one[at]! < other[at]!;
  return false;
}
