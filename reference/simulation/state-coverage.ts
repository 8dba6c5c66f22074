/**
 * Counts the transitions of the state tables that the brokers have taken in this process.
 *
 * Shape   the tables are plain objects, and `watchStateTables` puts counters in the place of their entries.
 */
import { ROLE_TRANSITIONS } from '../cluster/quorum/roles.ts';
import { partitionStatesBefore, replicaStatesBefore } from '../cluster/state-machines/transitions.ts';
import { GROUP_TRANSITIONS } from '../coordinators/groups/group-states.ts';
import { CONNECTION_TRANSITIONS } from '../network/requests/connection.ts';
import type { Mode } from './layout.ts';

/** Table → transition → how often it was taken; 0 for those that were not. */
export type StateCoverage = Readonly<Record<string, Readonly<Record<string, number>>>>;

type Counts = Record<string, number>;

/** `(state, input) → state`: an entry is read when its transition is taken. */
function countNext(table: Readonly<Record<string, Readonly<Record<string, string | undefined>>>>): Counts {
  const counts: Counts = {};
  for (const [state, row] of Object.entries(table))
    for (const [input, next] of Object.entries(row)) {
      const name = `${state} ${input}`;
      counts[name] = 0;
      const get = (): string | undefined => {
        counts[name]!++;
        return next;
      };
      Object.defineProperty(row, input, { get, enumerable: true });
    }
  return counts;
}

/** A state → the states before it, which are asked with `includes`. */
function countBefore(table: Readonly<Record<string, readonly string[]>>): Counts {
  const counts: Counts = {};
  for (const [state, before] of Object.entries(table)) {
    const known = new Set(before);
    for (const from of before) counts[`${from} → ${state}`] = 0;
    const watched = [...before];
    const includes = (from: string): boolean => {
      if (known.has(from)) counts[`${from} → ${state}`]!++;
      return known.has(from);
    };
    Object.defineProperty(watched, 'includes', { value: includes });
    Object.assign(table, { [state]: watched });
  }
  return counts;
}

let watched: Record<Mode, StateCoverage> | undefined;

/** The counters of the tables that nodes of this mode use. They go on counting. */
export function watchStateTables(mode: Mode): StateCoverage {
  if (watched === undefined) {
    const both = { connections: countNext(CONNECTION_TRANSITIONS), groups: countNext(GROUP_TRANSITIONS) };
    const quorum = { quorum: countNext(ROLE_TRANSITIONS) };
    const zk = {
      ...both,
      partitions: countBefore(partitionStatesBefore),
      replicas: countBefore(replicaStatesBefore),
    };
    watched = {
      kraft: { ...both, ...quorum },
      zk,
      quorum,
      migration: { ...zk, ...quorum },
    };
  }
  return watched[mode];
}

/** Adds up the counters of several processes. */
export function joinCoverage(one: StateCoverage, other: StateCoverage): StateCoverage {
  const joined: Record<string, Counts> = {};
  for (const [table, counts] of [...Object.entries(one), ...Object.entries(other)]) {
    joined[table] ??= {};
    for (const [name, count] of Object.entries(counts))
      joined[table][name] = (joined[table][name] ?? 0) + count;
  }
  return joined;
}
