/**
 * A requirement about faults, such as a kill or a restart, must hold under each of them. This finds those
 * that no test has injected.
 */
import { type Fault, faultsOfRequirement } from '../../../spec/requirements/faults.ts';
import type { CaseResult } from '../result.ts';

const kills = ['kill', 'power loss'];

/**
 * For each fault, the recorded kinds that count as it (judging/acknowledged/state/faults.ts), and its name in
 * a reason.
 */
const faults: Readonly<Record<Fault, { readonly kinds: readonly string[]; readonly text: string }>> = {
  'lost-node': { kinds: [...kills, 'restart', 'pause', 'partition'], text: 'the loss of a node' },
  restart: { kinds: [...kills, 'restart'], text: 'a restart' },
  'clean-stop': { kinds: ['restart'], text: 'a clean stop' },
  kill: { kinds: kills, text: 'a kill' },
  pause: { kinds: ['pause'], text: 'a pause' },
  wipe: { kinds: ['wipe'], text: 'a wiped disk' },
  'power-loss': { kinds: ['power loss'], text: 'a power loss' },
};

/**
 * Returns the faults of the requirement after which the cluster has answered in none of these results. A
 * result without a cluster, such as that of a library, has no faults to show.
 */
export const untestedFaults = (id: string, results: readonly CaseResult[]): Fault[] =>
  faultsOfRequirement(id).filter((wanted) =>
    results.every(({ shown }) => shown?.every(({ fault = '' }) => !faults[wanted].kinds.includes(fault))),
  );

/** Says why a requirement is undecided without these faults. */
export const untestedText = (untested: readonly Fault[]): string =>
  `its cases passed, but no test has checked it after ${untested.map((fault) => faults[fault].text).join(' or ')}`;
