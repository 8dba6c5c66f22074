/** Compares the faults that a requirement speaks of with those that the runner has recorded for a result. */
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
 * Whether the runner has performed the fault during this result. Reports of earlier releases have recorded
 * faults only with a final read. A result without any record, also one of a library, is taken to have had its
 * faults.
 */
function hasPlayed({ faults: performed, readBack }: CaseResult, fault: Fault): boolean {
  const recorded = performed ?? (readBack && [...readBack.faults, ...(readBack.withoutEffect ?? [])]);
  return recorded?.some((kind) => faults[fault].kinds.includes(kind)) ?? true;
}

/** Returns the faults of the requirement that none of these results has had. */
export const unplayedFaults = (id: string, results: readonly CaseResult[]): Fault[] =>
  faultsOfRequirement(id).filter((fault) => !results.some((result) => hasPlayed(result, fault)));

/** Says why a requirement is undecided without these faults. */
export const unplayedText = (unplayed: readonly Fault[]): string =>
  `its cases passed, but no test has checked it after ${unplayed.map((fault) => faults[fault].text).join(' or ')}`;
