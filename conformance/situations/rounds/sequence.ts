/** Draws the rounds for one subject: those of round.ts, and between them those of boundary-table.ts. */
import type { Judge } from '../workload/judge.ts';
import { type BoundaryName, entryOf, offeredEntries } from './boundary-table.ts';
import { drawRoundGroups, mostRounds, type Round } from './round.ts';

type Random = (bound: number) => number;

export const boundaryRoles = ['leader', 'next', 'last'] as const;
/** A multiple of the numbers of variants that the faults have. */
export const boundaryChoices = 120;

/** One round at a boundary of a node, as data. */
export interface BoundaryRound {
  readonly fault: BoundaryName;
  readonly at: (typeof boundaryRoles)[number];
  readonly choice: number;
}

/** A round at a boundary takes about as long as so many groups of other rounds. */
const usualGap = 3;

/** Yields all entries again and again, the early ones first. Each pass takes the next service and variant. */
function* boundaryRounds(names: readonly BoundaryName[], random: Random): Generator<BoundaryRound, never> {
  for (let choice = random(boundaryChoices); ; choice = (choice + 1) % boundaryChoices) {
    for (const isEarly of [true, undefined]) {
      const left = names.filter((name) => entryOf(name).isEarly === isEarly);
      while (left.length > 0) {
        const fault = left.splice(random(left.length), 1)[0]!;
        yield { fault, at: boundaryRoles[random(boundaryRoles.length)]!, choice };
      }
    }
  }
}

/** Draws a sequence of rounds. With `hasFailover`, single nodes of the cluster can be left out. */
export function drawSequence(
  subject: Pick<Judge, 'cluster' | 'offers'>,
  hasFailover: boolean,
  random: Random,
): (Round | BoundaryRound)[] {
  const { design } = subject.cluster;
  const groups = drawRoundGroups(random);
  const hasBoundaries = design.offeredFaults.length > 0 || design.survivesWipedVoter;
  const names = hasBoundaries ? offeredEntries(subject, hasFailover) : [];
  if (names.length === 0) return groups.flat().slice(0, mostRounds);

  // The other rounds are about elections among the nodes, which matter less where services keep the state.
  const hasServices = design.offeredFaults.some(({ service }) => service !== undefined);
  const gap = hasServices || !hasFailover ? 1 : usualGap;
  const inserted = boundaryRounds(names, random);
  return groups
    .flatMap((group, at) => (at % gap === 0 ? [...group, inserted.next().value] : group))
    .slice(0, mostRounds);
}
