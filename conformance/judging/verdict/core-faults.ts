/**
 * The core mechanisms, and the table of the faults that test them.
 *
 * Shape   a run begins with these faults, in this order. `--select FEATURE` includes those of the feature,
 *         and the feature does not conform without the ones that its subject offers.
 */
import type { FeatureId } from '../../../spec/features/index.ts';
import type { CaseResult } from '../result.ts';

/** They come first in a run and in its summary. */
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

export interface CoreFault {
  /** A noun phrase for the summary. */
  readonly name: string;
  readonly caseId: string;
  /** The value of the parameter `situation`, if the case has it. */
  readonly situation?: string;
  /** The features whose bugs it exposes. Durability is storage in any format. */
  readonly tests: readonly FeatureId[];
  /** Its test sends only a few requests, so a short run plays it before the short tests. */
  readonly isLight?: boolean;
}

/** The first fault. Its test passes only if another broker takes over from the leader. */
export const isolatedLeader: CoreFault = {
  name: 'isolated leader',
  caseId: 'situations/links',
  situation: 'isolated',
  tests: ['fencing', 'replication', 'leader-and-isr', 'compaction'],
};

export const coreFaults: readonly CoreFault[] = [
  isolatedLeader,
  {
    name: 'stopped broker',
    caseId: 'situations/stop',
    situation: 'stopped',
    tests: ['membership', 'replication', 'requests', 'storage', 'indexing'],
  },
  { name: 'torn log', caseId: 'log/written-after-recovery', tests: ['storage', 'durability'], isLight: true },
  {
    name: 'diverged log',
    caseId: 'situations/pause',
    situation: 'truncated',
    tests: ['fencing', 'replication', 'indexing', 'compaction'],
  },
  {
    name: 'outdated controller',
    caseId: 'guarantees/lost-controllers',
    tests: ['controllers'],
    isLight: true,
  },
  {
    name: 'moved leader',
    caseId: 'situations/admin',
    situation: 'moved-leader',
    tests: ['fencing', 'leader-and-isr', 'requests'],
  },
  {
    name: 'killed broker',
    caseId: 'situations/kill',
    situation: 'killed',
    tests: ['membership', 'replication'],
  },
  { name: 'reloaded index', caseId: 'index/across-restarts', tests: ['indexing'] },
  {
    name: 'clean restart',
    caseId: 'situations/stop',
    situation: 'restarted-cleanly',
    tests: ['storage', 'compaction'],
  },
];

export const faultsOfFeature = (id: FeatureId | undefined): CoreFault[] =>
  coreFaults.filter(({ tests }) => id !== undefined && tests.includes(id));

/** Whether this test of a case plays the fault. */
export const playsFault = (
  { caseId, axes }: Pick<CaseResult, 'caseId' | 'axes'>,
  fault: CoreFault,
): boolean => caseId === fault.caseId && axes.situation === fault.situation;
