/**
 * Divides the cases of a run into groups that share a cluster, and decides the order of these groups.
 *
 * Shape   it starts nothing. order.ts ranks cases and groups, and opening.ts has the sequence of faults.
 */

import type { CaseDefinition } from '../../case.ts';
import { grouped } from '../../driver/grouped.ts';
import { isClaimed } from '../../judging/claims.ts';
import { provesClaim } from '../../judging/verdict/first-tests.ts';
import { recordedDurations } from '../durations.ts';
import type { Pass, RunOptions } from '../execution/run-options.ts';
import { type Group, groupCases, sizeOf } from '../plan.ts';
import type { ClusterPool } from './cluster-pool.ts';
import { faultSequence, isCoveredBy, type OpeningGroup, openingOrder } from './opening.ts';
import {
  casesInOrder,
  groupsInOrder,
  isFirst,
  isOrdinary,
  longestFirst,
  type TimeOf,
  withQuickStart,
  withShortEnd,
} from './order.ts';
import { briefMsOf } from './passes.ts';

/** A group of a pass. */
export interface PlannedGroup extends OpeningGroup {
  /** It may use the cluster that another group of the opening has left, and leaves its own to them. */
  readonly isOpening?: boolean;
  readonly isBrief: boolean;
  readonly pass: number;
}

/**
 * Whether the version probe can run on the group's cluster, which has no required settings, separate
 * controllers or security. Optional settings only make a case quicker or stricter. Others may refuse the
 * requests of the probe.
 */
const mayBeProbed = ({ cases, controllers, secured }: Group): boolean =>
  controllers === undefined &&
  !secured &&
  cases.every(({ config, needs }) => !config && !needs?.includes('remote'));

export class GroupOrder {
  readonly #options: RunOptions;
  readonly #pool: ClusterPool;
  readonly #jobs: number;

  constructor(options: RunOptions, pool: ClusterPool, jobs: number) {
    this.#options = options;
    this.#pool = pool;
    this.#jobs = jobs;
  }

  /**
   * Returns the groups of all passes, with the fixed sequence of faults. That comes first in a whole run, and
   * otherwise belongs to the first pass.
   */
  ofPasses(passes: readonly Pass[]): PlannedGroup[] {
    const { subject, plan } = this.#options;
    if (subject.clock === 'virtual' && !plan) return this.ofPass(passes[0]!);

    const { isBrief } = passes[0]!;
    const { cases } = passes.find((pass) => !pass.isBrief) ?? passes[0]!;
    const sequence = faultSequence(cases, this.#options);
    const faults = sequence.map((group) => ({ ...group, isBrief, pass: 0, isOpening: true }));

    // The last pass keeps these cases, for a cluster that does not start in a brief one.
    const hasOtherTests = (each: CaseDefinition): boolean => !isCoveredBy(sequence, each, this.#options);
    const [first = [], ...later] = passes
      .map((pass) => (pass.isBrief === isBrief ? { ...pass, cases: pass.cases.filter(hasOtherTests) } : pass))
      .map((pass, number) => this.ofPass(pass, number));
    return [...(isBrief ? [...first, ...faults] : [...faults, ...first]), ...later.flat()];
  }

  /**
   * Groups the cases of a pass by cluster, in the order in which they run. A whole simulated run keeps the
   * order of the suite, so that new records change no events of a seed.
   */
  ofPass({ cases, isBrief, isOpening = false }: Pass, pass = 0): PlannedGroup[] {
    const { subject, plan, claims, durations = recordedDurations } = this.#options;
    if (subject.clock === 'virtual' && !plan)
      return groupCases(cases, subject).map((group) => ({ ...group, isBrief, pass }));

    const msOf: TimeOf = (each) =>
      isBrief ? briefMsOf(each, durations, claims.release) : durations.of(each.id);
    // On its only cluster, a run without a time limit is quicker if the first cases share their faults too.
    const apart = plan || this.#pool.hasSeveralClusters ? cases.filter(isFirst) : [];
    const others = cases.filter((each) => !apart.includes(each));
    const ordered = this.#jobs > 1 && !plan ? longestFirst(others, msOf) : casesInOrder(others, msOf);
    // Histories are long. On a cluster of their own, a crash in another case does not make them begin again.
    const parts = grouped(ordered, ({ isDrawn }) =>
      isDrawn && this.#pool.hasSeveralClusters && !isOpening ? 'drawn' : 'others',
    );
    const groups = [
      ...groupCases(apart, subject),
      ...[...parts.values()].flatMap((part) => groupCases(part, subject, this.#jobs > 1)),
    ];

    const ranked = groupsInOrder(groups, msOf, this.#jobs);
    const whole = this.#pool.hasSeveralClusters ? withShortEnd(ranked, msOf, this.#jobs) : ranked;
    const all = plan ? withQuickStart(ranked, this.#pool.hasSeveralClusters) : whole;
    return all.map((group) => ({ ...group, isBrief, pass, isOpening }));
  }

  /** Returns the group whose cluster starts first: the smallest one, unless the probe cannot run there. */
  ofFirstCluster(groups: readonly PlannedGroup[]): PlannedGroup | undefined {
    const { probe } = this.#options;
    const [smallest] = groups.toSorted(
      (a, b) => sizeOf(a) - sizeOf(b) || Number(isOrdinary(b)) - Number(isOrdinary(a)),
    );
    return smallest && ((probe?.isDone ?? true) || mayBeProbed(smallest)) ? smallest : undefined;
  }

  /** Returns the final order, once the cluster of `begun` runs and the time of its start is known. */
  afterFirstStart(
    groups: readonly PlannedGroup[],
    begun: PlannedGroup | undefined,
    startsSlowly: boolean,
  ): readonly PlannedGroup[] {
    return this.#forRunningCluster(this.#withOpeningOrder(groups, startsSlowly), begun);
  }

  /** Orders the opening of a run with a time limit, and leaves the other groups in their places. */
  #withOpeningOrder(groups: readonly PlannedGroup[], startsSlowly: boolean): readonly PlannedGroup[] {
    if (!groups[0]?.isOpening || !groups[0].isBrief) return groups;

    const { hasSeveralClusters } = this.#pool;
    const opening = groups.filter(({ isOpening }) => isOpening);
    const firstFault = opening.find(({ fault }) => fault);
    const ordered = openingOrder(opening, {
      isParallel: hasSeveralClusters && !startsSlowly,
      isReadyForFault: hasSeveralClusters && firstFault !== undefined && this.#fitsFirstCluster(firstFault),
      hasIsr: isClaimed('isr', this.#options.claims),
      provesClaim: (id) => provesClaim(id, this.#options.claims),
    });
    return [...ordered, ...groups.filter(({ isOpening }) => !isOpening)];
  }

  #fitsFirstCluster({ config, nodes, controllers, secured }: Group): boolean {
    return this.#pool.first.isReadyFor(config, nodes, controllers, secured);
  }

  /**
   * Moves the group of the running cluster to the front if the first group needs another cluster, and both
   * can run at once. The running one is then not discarded unused.
   */
  #forRunningCluster(
    groups: readonly PlannedGroup[],
    begun: PlannedGroup | undefined,
  ): readonly PlannedGroup[] {
    if (!begun || !this.#pool.hasSeveralClusters || !groups.includes(begun)) return groups;
    const fitBoth = sizeOf(begun) + sizeOf(groups[0]!) <= this.#jobs;
    return !fitBoth || this.#fitsFirstCluster(groups[0]!) ? groups : [...new Set([begun, ...groups])];
  }
}
