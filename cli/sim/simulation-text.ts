/** Formats the results of `ktck sim`, and finds out whether a simulation was too quiet to prove anything. */

import { type CountName, type Counts, countNames } from '../../reference/simulation/counts.ts';
import { countOfFault } from '../../reference/simulation/faults.ts';
import type { Mode } from '../../reference/simulation/layout.ts';
import type { FaultKind } from '../../reference/simulation/planned-fault.ts';
import type { PowerLoss } from '../../reference/simulation/power-loss.ts';
import type { RunOptions, RunPlan } from '../../reference/simulation/run-plan.ts';
import type { SimulationResult } from '../../reference/simulation/simulation.ts';
import type { StateCoverage } from '../../reference/simulation/state-coverage.ts';

/** Lists the counts of a simulation, without those that are 0. */
export const countsText = (counts: Counts): string =>
  (Object.entries(counts) as [CountName, number][])
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${count.toLocaleString('en-US')} ${countNames[name]}`)
    .join(', ');

const EQUAL_LOGS = 'Every acknowledged record is there once and in order, and all replicas have equal logs.';
const successes: Readonly<Record<Mode, string>> = {
  kraft: EQUAL_LOGS,
  zk: EQUAL_LOGS,
  quorum: 'Each epoch had one leader, and all controllers have every committed record.',
  migration: 'The cluster has migrated to KRaft mode with all acknowledged records and topics.',
};

/** Says which node loses power, and when. */
export function powerLossText({ victim, at, afterChanges }: PowerLoss): string {
  const later = afterChanges === 0 ? '' : `, znode changes since then: ${afterChanges}`;
  return `${victim === 'ZooKeeper' ? victim : `a ${victim}`} loses power in ${at}${later}`;
}

/** Summarises a plan by its duration, faults and clients. */
export function planText({ faults, clients, durationMs, powerLoss }: RunPlan): string {
  const parts = [
    `${Math.ceil(durationMs / 1_000)} s`,
    `${faults.length} ${faults.length === 1 ? 'fault' : 'faults'}`,
  ];
  if (powerLoss !== undefined) parts.push(powerLossText(powerLoss));
  if (clients.length > 0) parts.push(clients.length > 5 ? `${clients.length} clients` : clients.join(', '));
  return parts.join('; ');
}

/** Says whether a simulation has passed, has broken a rule, or is undecided. */
export function verdictText(
  mode: Mode,
  violation: SimulationResult['violation'],
  missing: readonly string[] = [],
): string {
  if (violation !== undefined) {
    const { message, atMs, events } = violation;
    const lines = events.map((entry) => `  ${String(entry.atMs).padStart(8)} ms  ${entry.event}`);
    return `Broken after ${atMs} virtual ms: ${message}\nWhat happened before:\n${lines.join('\n')}`;
  }
  if (missing.length > 0) return `Undecided, since too little happened: ${missing.join(', ')}.`;
  return successes[mode];
}

/** The events that each kind of fault must cause among the brokers. A run without them shows nothing. */
const effects: Readonly<Record<FaultKind, readonly CountName[]>> = {
  crash: ['elections', 'isrShrinks', 'isrExpands'],
  pause: ['elections', 'isrShrinks', 'isrExpands', 'truncations'],
  cut: ['elections', 'isrShrinks', 'isrExpands', 'truncations'],
  slow: [],
  late: [],
  hold: [],
  disk: ['isrShrinks', 'isrExpands'],
  directory: ['isrShrinks', 'isrExpands'],
  remote: [],
  files: [],
  start: [],
};

/**
 * Lists the effects of faults that have happened too rarely. Each effect is wanted once for every two virtual
 * minutes, and at least once.
 */
export function missingIn(
  counts: Counts,
  { mode, kinds, isTiered, isSecured }: Pick<RunOptions, 'mode' | 'kinds' | 'isTiered' | 'isSecured'>,
  durationMs: number,
): string[] {
  if (mode === 'quorum') return counts.leaders < 2 && kinds.length > 0 ? ['the leader never changed'] : [];
  const least = Math.max(1, Math.floor(durationMs / 120_000));
  const wanted = new Set<CountName>([
    'acknowledged',
    'batchesRead',
    'offsetCommits',
    'transactions',
    ...(mode === 'migration' ? (['powerFailures'] as const) : []),
    ...(isTiered ? (['localDeletions', 'remoteReads'] as const) : []),
    ...(isSecured ? (['refusals'] as const) : []),
    // The fault `start`, a broker that starts late, occurs only with some seeds, so it is not required.
    ...kinds.filter((kind) => kind !== 'start').flatMap((kind) => [countOfFault[kind], ...effects[kind]]),
  ]);
  const leastOf = (name: CountName): number => (name === 'powerFailures' ? 1 : least);
  return [...wanted]
    .filter((name) => counts[name] < leastOf(name))
    .map((name) => `${counts[name]} ${countNames[name]}, not ${leastOf(name)}`);
}

/** Says how many transitions of each state table were taken, and which were not. */
export function coverageText(coverage: StateCoverage): string {
  const lines = Object.entries(coverage).map(([table, counts]) => {
    const all = Object.entries(counts);
    const missed = all.flatMap(([name, count]) => (count === 0 ? name : []));
    const rest = missed.length === 0 ? '' : `; not ${missed.join(', ')}`;
    return `  ${table}: ${all.length - missed.length} of ${all.length}${rest}`;
  });
  return `Transitions of the state tables:\n${lines.join('\n')}`;
}

export const sumOf = (one: Counts, other: Counts): Counts =>
  Object.fromEntries(
    Object.entries(other).map(([name, count]) => [name, count + one[name as CountName]]),
  ) as Counts;
