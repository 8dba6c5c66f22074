/**
 * Draws the long sequence of rounds for one subject: ordinary rounds, and between them situations and the
 * faults of `boundary-table.ts` that the subject offers.
 */
import { zookeeperService } from '../../driver/subject/boundary-faults.ts';
import type { WorkloadContext } from '../workload/context.ts';
import { type BoundaryName, boundaryRow, offeredBoundaryRows } from './boundary-table.ts';
import {
  drawRoundGroups,
  formerController,
  outdatedVoter,
  overlappingFaults,
  returningController,
} from './draw-rounds.ts';
import { mostRounds, type Round } from './round.ts';

export type Random = (bound: number) => number;
type Subject = Pick<WorkloadContext, 'cluster' | 'offers'>;

export const boundaryTargets = ['leader', 'next', 'last'] as const;
/** The range of `choice`: a multiple of the numbers of variants that the faults have. */
export const boundaryChoices = 120;

/** One round at a boundary of a node, as data. */
export interface BoundaryRound {
  readonly fault: BoundaryName;
  readonly at: (typeof boundaryTargets)[number];
  readonly choice: number;
}

/** The situations that outlast the failover, and leave records to truncate. */
export const roundSituations = ['isolated', 'truncated'] as const;

/** One round that runs a situation, as data. */
export interface SituationRound {
  readonly situation: (typeof roundSituations)[number];
}

export type AnyRound = Round | BoundaryRound | SituationRound;

/** A run has had the situations on new topics before, so here they wait until the state has grown old. */
const groupsPerSituation = 12;

/** The rounds about controllers take long, so they follow the first election with an outdated log. */
const groupWithFormerController = 3;

/** Appends a situation to some of the groups. */
function withSituations(groups: readonly Round[][]): (Round | SituationRound)[][] {
  return groups.map((group, at) => {
    const situation = roundSituations[Math.floor(at / groupsPerSituation) % roundSituations.length]!;
    return (at + 1) % groupsPerSituation === 0 ? [...group, { situation }] : group;
  });
}

/** A round at a boundary takes about as long as so many groups of other rounds. */
export const groupsPerBoundary = 3;

/**
 * Yields all these faults again and again, the early ones first. Each pass takes the next service and
 * variant.
 */
export function* boundaryRounds(
  names: readonly BoundaryName[],
  random: Random,
): Generator<BoundaryRound, never> {
  for (let choice = random(boundaryChoices); ; choice = (choice + 1) % boundaryChoices) {
    for (const isEarly of [true, undefined]) {
      const left = names.filter((name) => boundaryRow(name).isEarly === isEarly);
      while (left.length > 0) {
        const fault = left.splice(random(left.length), 1)[0]!;
        yield { fault, at: boundaryTargets[random(boundaryTargets.length)]!, choice };
      }
    }
  }
}

/** Lists the rows of boundary-table.ts that a sequence has on this subject. */
export function boundariesOf(subject: Subject, hasFailover: boolean): BoundaryName[] {
  const names = offeredBoundaryRows(subject, hasFailover);
  const hasKinds = names.some((name) => boundaryRow(name).kind !== undefined);
  return hasKinds || subject.cluster.design.survivesWipedVoter ? names : [];
}

/** Draws a sequence of rounds. With `hasFailover`, single nodes of the cluster can be left out. */
export function drawSequence(subject: Subject, hasFailover: boolean, random: Random): AnyRound[] {
  const drawn = drawRoundGroups(random);
  if (hasFailover && subject.cluster.linksCarryMetadata) {
    drawn[0]!.unshift(...outdatedVoter);
    drawn[groupWithFormerController]!.push(formerController);
  } else if (hasFailover)
    drawn[groupWithFormerController]!.push(...overlappingFaults, ...returningController);
  const groups = hasFailover ? withSituations(drawn) : drawn;
  const names = boundariesOf(subject, hasFailover);
  if (names.length === 0) return groups.flat().slice(0, mostRounds);

  // The other rounds are about elections among the nodes, which matter less where services keep the state.
  const { offeredFaults } = subject.cluster.design;
  const hasServices = offeredFaults.some(({ service }) => service && service !== zookeeperService);
  const gap = hasServices || !hasFailover ? 1 : groupsPerBoundary;
  const inserted = boundaryRounds(names, random);
  const rounds = groups.flatMap((group, at) => (at % gap === 0 ? [...group, inserted.next().value] : group));

  // No other case can make one node behind a single address take over from another.
  const first = rounds.findIndex((round) => 'fault' in round && round.fault === 'hidden-kill');
  if (first > 0) rounds.unshift(...rounds.splice(first, 1));
  return rounds.slice(0, mostRounds);
}
