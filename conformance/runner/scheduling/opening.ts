/**
 * The beginning of a run: the fixed sequence of the faults in `judging/verdict/core-faults.ts`.
 *
 * Shape   pure functions. Each fault is a group of its own, so that it can run on any cluster that has become
 *         free.
 */
import type { CaseDefinition } from '../../case.ts';
import { grouped } from '../../driver/grouped.ts';
import { type CoreFault, coreFaults, playsFault } from '../../judging/verdict/core-faults.ts';
import { isFirstTest } from '../../judging/verdict/first-tests.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { type AxisValues, type Group, groupCases } from '../plan.ts';
import { parsePatterns, selectedAxes, wantsAxis } from '../selection.ts';
import { faultRounds, firstFailover, isOrdinary } from './order.ts';

export interface OpeningGroup extends Group {
  /** Of the tests of its case, it has only the one that plays this fault. */
  readonly fault?: CoreFault;
  /** Its cases may wait for timers of the broker, and must not keep the only cluster from the faults. */
  readonly isWaiting?: boolean;
}

type Options = Pick<RunOptions, 'subject' | 'select' | 'skip' | 'endMs'>;

/** The first faults test every mechanism, so they begin early if several clusters can run. */
const faultsBeforeRounds = 3;

/** Returns the selected tests of a case that has no other parameter than `situation`. */
export function selectedSituations(definition: CaseDefinition, { select, skip = [] }: Options): AxisValues[] {
  const situations = definition.axes?.situation;
  const all = Array.isArray(situations) ? situations.map((situation) => ({ situation })) : [{}];
  const skipped = parsePatterns(skip, 'result');
  return selectedAxes(parsePatterns(select), definition, all).filter(
    (axis) => !wantsAxis(skipped, definition.id, axis),
  );
}

/**
 * Returns a group for each selected fault of the sequence. Under a time limit the faults do without their
 * optional settings if the subject cleans its logs anyway, so that they fit the clusters that already run.
 */
export function faultSequence(cases: readonly CaseDefinition[], options: Options): OpeningGroup[] {
  const { subject, endMs } = options;
  const usesOrdinaryCluster = endMs !== undefined && subject.waits?.compactionMs !== undefined;

  return coreFaults.flatMap((fault) => {
    const { caseId } = fault;
    const definition = cases.find(({ id }) => id === caseId);
    const tests = definition ? selectedSituations(definition, options) : [];
    if (!definition || !tests.some((axes) => playsFault({ caseId, axes }, fault))) return [];

    const [group] = groupCases([definition], subject);
    return [{ ...group!, ...(usesOrdinaryCluster && { config: {} }), shared: false, fault }];
  });
}

/** Whether the sequence has all selected tests of the case, which then needs no further cluster. */
export function isCoveredBy(
  sequence: readonly OpeningGroup[],
  definition: CaseDefinition,
  options: Options,
): boolean {
  const count = sequence.filter(({ cases }) => cases.includes(definition)).length;
  return count > 0 && count === selectedSituations(definition, options).length;
}

const mayWaitLong = ({ id, waitsFor, nodes = 1 }: CaseDefinition): boolean =>
  !isFirstTest(id) && (waitsFor !== undefined || nodes > 1);

/** Moves the cases of a shared group that may wait for timers of the broker into a group of their own. */
function withoutLongWaits<Each extends OpeningGroup>(group: Each): Each[] {
  if (!group.shared) return [group];
  const parts = grouped(group.cases, (each) => (mayWaitLong(each) ? 'waiting' : 'short'));
  return [...parts].map(([kind, cases]) => ({ ...group, cases, isWaiting: kind === 'waiting' }));
}

/** The facts about a subject on which the order of the opening depends. */
interface OpeningFacts {
  /** Clusters start quickly and side by side. */
  readonly isParallel: boolean;
  /**
   * The first fault can run at once on the cluster that has started, and another cluster could replace it.
   */
  readonly isReadyForFault: boolean;
  readonly hasIsr: boolean;
  /** Whether the case is the first test of a claimed feature, without which the run cannot pass. */
  provesClaim(caseId: string): boolean;
}

/**
 * Orders the first groups of a run with a time limit. Where clusters start quickly and side by side, the long
 * faults begin at once. Otherwise only the short tests, a failover and one fault precede the rounds, which
 * keep their cluster for long. That fault comes first if the running cluster is ready for it, because on a
 * busy machine the short tests leave it too little time. For the same reason the light faults begin beside
 * the first one. Without an ISR the rounds find more than the sequence does, so they take that place.
 */
export function openingOrder<Each extends OpeningGroup>(
  all: readonly Each[],
  { isParallel, isReadyForFault, hasIsr, provesClaim }: OpeningFacts,
): Each[] {
  const groups = isParallel ? all : all.flatMap(withoutLongWaits);
  const withCase = (caseId: string): Each[] => groups.filter(({ cases }) => cases[0]?.id === caseId);
  const faults = groups.filter(({ fault }) => fault);
  const short = groups.filter((group) => group.shared && isOrdinary(group) && !group.isWaiting);
  const firstTests = groups.filter(({ cases }) => cases.some(({ id }) => isFirstTest(id)));
  const ofClaims = groups.filter(({ cases }) => cases.some(({ id }) => provesClaim(id)));
  const [first, failover, rounds] = [faults.slice(0, 1), withCase(firstFailover), withCase(faultRounds)];
  const beforeShort = hasIsr ? faults.filter(({ fault }) => fault?.isLight) : rounds;

  const early = isParallel
    ? [...first, ...failover, ...beforeShort, ...short, ...ofClaims, ...faults.slice(1, faultsBeforeRounds)]
    : [...(isReadyForFault ? first : []), ...short, ...failover, ...first];
  // Cases that aim at one rule find more bugs in a second than the last faults do.
  const aimed = groups.filter(({ fault }) => !fault);
  const further = faults.slice(0, faultsBeforeRounds + 1);
  return [...new Set([...early, ...firstTests, ...rounds, ...further, ...aimed, ...faults])];
}

/** Whether the group leaves its cluster fit for other groups of the opening, if its tests pass. */
export const leavesClusterIntact = ({ shared, fault, cases }: OpeningGroup): boolean =>
  shared || fault !== undefined || cases[0]?.id === firstFailover;
