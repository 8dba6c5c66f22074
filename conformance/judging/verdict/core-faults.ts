/**
 * Lists the core mechanisms of a broker, and the faults that expose their bugs. A fault counts only if the
 * cluster was seen to react to it. `--quick` has all these faults, and `--select FEATURE` those of the
 * feature. A feature does not conform without the ones that its subject offers.
 */

import type { FeatureId } from '../../../spec/features/index.ts';
import type { Effect } from '../acknowledged/state/effects.ts';
import type { CaseResult } from '../result.ts';

/** The core mechanisms come first in a run and in its summary. */
export const coreMechanisms: readonly FeatureId[] = [
  'membership',
  'fencing',
  'leader-and-isr',
  'replication',
  'requests',
  'storage',
  'indexing',
  'compaction',
];

/** Says for each effect that it was not observed. */
export const missingEffects = {
  failover: 'no other node acknowledged a write while the leader was away',
  move: 'no other node acknowledged a write after the move',
  recovery: 'the restarted node served no record that was written before',
  'new-topic': 'no topic was created while a controller was away',
} as const satisfies Partial<Record<Effect, string>>;

export interface CoreFault {
  /** A noun phrase for the summary. */
  readonly name: string;
  readonly caseId: string;
  /** The value of the parameter `situation`, if the case has it. */
  readonly situation?: string;
  /** The features whose bugs it exposes. Durability is storage in any format. */
  readonly tests: readonly FeatureId[];
  /** The evidence without which it has not passed: an effect, of one of these kinds of faults if any. */
  readonly shows: { readonly effect: keyof typeof missingEffects; readonly faults?: readonly string[] };
}

export const coreFaults: readonly CoreFault[] = [
  {
    name: 'isolated leader',
    caseId: 'situations/links',
    situation: 'isolated',
    tests: ['fencing', 'replication', 'leader-and-isr', 'compaction'],
    shows: { effect: 'failover', faults: ['partition'] },
  },
  {
    name: 'stopped broker',
    caseId: 'situations/stop',
    situation: 'stopped',
    tests: ['membership', 'replication', 'requests', 'storage', 'indexing'],
    shows: { effect: 'failover', faults: ['restart'] },
  },
  {
    name: 'torn log',
    caseId: 'log/written-after-recovery',
    tests: ['storage', 'durability'],
    // The crash may take all earlier records. The one that follows it must outlast the clean restart.
    shows: { effect: 'recovery', faults: ['restart'] },
  },
  {
    name: 'diverged log',
    caseId: 'situations/pause',
    situation: 'truncated',
    tests: ['fencing', 'replication', 'indexing', 'compaction'],
    shows: { effect: 'failover', faults: ['pause'] },
  },
  {
    name: 'outdated controller',
    caseId: 'guarantees/lost-controllers',
    tests: ['controllers'],
    shows: { effect: 'new-topic' },
  },
  {
    name: 'moved leader',
    caseId: 'situations/admin',
    situation: 'moved-leader',
    tests: ['fencing', 'leader-and-isr', 'requests'],
    shows: { effect: 'move' },
  },
  {
    name: 'killed broker',
    caseId: 'situations/kill',
    situation: 'killed',
    tests: ['membership', 'replication'],
    shows: { effect: 'failover', faults: ['kill'] },
  },
  {
    name: 'reloaded index',
    caseId: 'index/across-restarts',
    tests: ['indexing'],
    shows: { effect: 'recovery' },
  },
  {
    name: 'clean restart',
    caseId: 'situations/stop',
    situation: 'restarted-cleanly',
    tests: ['storage', 'compaction'],
    shows: { effect: 'recovery', faults: ['restart'] },
  },
];

export const faultsOfFeature = (id: FeatureId | undefined): CoreFault[] =>
  coreFaults.filter(({ tests }) => id !== undefined && tests.includes(id));

export const injectsFault = (
  { caseId, axes }: Pick<CaseResult, 'caseId' | 'axes'>,
  fault: CoreFault,
): boolean => caseId === fault.caseId && axes.situation === fault.situation;
