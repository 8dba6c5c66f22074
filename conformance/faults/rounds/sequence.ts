/**
 * Draws the long sequence of fault rounds for one subject. Between the ordinary rounds it has situations, and
 * faults at the *boundary* of a node: its connections, disk or services (`boundary-table.ts`).
 *
 * The ordinary rounds are drawn in *groups* of one or more that must follow each other. Other rounds are
 * inserted only between groups.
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

/**
 * One of so many groups gets a situation. Other cases run the situations on new topics, so here they come
 * late, when the state has grown old.
 */
const groupsPerSituation = 12;

/**
 * The index of the group that gets the rounds about controllers. They take long, so they come after the first
 * election with an outdated log.
 */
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
 * Yields all these faults again and again, those with `isEarly` first. Each pass takes the next service and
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

/**
 * Lists the boundary faults for this subject. There are none unless it offers a fault at a boundary, or
 * survives a wiped voter.
 */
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
  const groupsBetween = hasServices || !hasFailover ? 1 : groupsPerBoundary;
  const inserted = boundaryRounds(names, random);
  const rounds = groups.flatMap((group, at) =>
    at % groupsBetween === 0 ? [...group, inserted.next().value] : group,
  );

  // No other case can make one node behind a single address take over from another, so that fault comes
  // first.
  const first = rounds.findIndex((round) => 'fault' in round && round.fault === 'hidden-kill');
  if (first > 0) rounds.unshift(...rounds.splice(first, 1));
  return rounds.slice(0, mostRounds);
}
