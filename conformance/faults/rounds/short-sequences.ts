/**
 * Draws the short sequences of fault rounds that `--quick` runs in place of one long sequence.
 * `--select 'properties/fault-rounds[sequence=3]'` repeats one of them.
 *
 * No sequence depends on another, so they can run at the same time on separate clusters. Together they have
 * every kind of fault of `round.ts`, whatever their seeds are. Each has its own share of the faults at the
 * *boundary* of a node: its connections, disk or services (`boundary-table.ts`).
 */
import type { WorkloadContext } from '../workload/context.ts';
import { type BoundaryName, boundaryRow } from './boundary-table.ts';
import {
  type DrawRound,
  formerController,
  outdatedLeader,
  outdatedVoter,
  overlappingFaults,
  returningController,
  roundDrawer,
  withDependentRound,
} from './draw-rounds.ts';
import type { Round } from './round.ts';
import { type AnyRound, boundariesOf, boundaryRounds, groupsPerBoundary, type Random } from './sequence.ts';

/** The fixed rounds with which a sequence begins. */
interface Opening {
  /** Draws the first rounds. With `hasVoters` the brokers elect the controller among themselves. */
  first(draw: DrawRound, hasVoters: boolean): readonly Round[];
  /** The faults of the next rounds. */
  readonly faults: readonly Round['how'][];
}

/**
 * The number of sequences without an opening. They come first, and share the boundary faults with `isEarly`.
 */
const withoutOpening = 2;

const openings: readonly Opening[] = [
  { first: (draw) => outdatedLeader(draw, 'leader'), faults: ['power'] },
  { first: (draw) => outdatedLeader(draw, 'controller'), faults: ['wipe'] },
  { first: (_, hasVoters) => (hasVoters ? outdatedVoter : returningController), faults: ['restart', 'stop'] },
  {
    first: (_, hasVoters) => (hasVoters ? [formerController] : overlappingFaults),
    faults: ['cut-partly', 'pause'],
  },
];

/** The values of the parameter `sequence`. */
export const shortSequences: readonly string[] = Array.from(
  { length: withoutOpening + openings.length },
  (_, at) => String(at + 1),
);

/**
 * The sequences that `--quick` runs on a broker with an ISR: 1 for the faults at a boundary, and 5 and 6 for
 * the openings about controllers. There the situations and the fixed cases find the bugs that the other
 * sequences would.
 */
export const sequencesWithIsr: readonly string[] = ['1', '5', '6'];

/**
 * The least length of a sequence, in plain rounds. Without an ISR few of the fixed cases apply, and the
 * rounds find most bugs.
 */
const leastLength = { withIsr: 3, withoutIsr: 6 };

const lengthOf = (rounds: readonly AnyRound[]): number =>
  rounds.reduce((sum, round) => sum + ('fault' in round ? groupsPerBoundary : 1), 0);

/** Returns the rows of boundary-table.ts that belong to the sequence with this index. */
function shareOf(names: readonly BoundaryName[], index: number): BoundaryName[] {
  const early = names.filter((name) => boundaryRow(name).isEarly);
  const late = names.filter((name) => !early.includes(name));
  return [
    ...early.filter((_, at) => at % withoutOpening === index),
    ...late.filter((_, at) => at % shortSequences.length === index),
  ];
}

/**
 * Draws one of `shortSequences`. After its opening, its rounds at a boundary take turns with other rounds
 * until it is long enough. Without an ISR it goes on until it has had all its boundary faults with `isEarly`.
 */
export function drawShortSequence(
  subject: Pick<WorkloadContext, 'cluster' | 'offers' | 'enforces'>,
  sequence: string,
  random: Random,
): AnyRound[] {
  const index = shortSequences.indexOf(sequence);
  const opening = openings[index - withoutOpening];
  const draw = roundDrawer(random);
  const rounds: AnyRound[] = [
    ...(opening?.first(draw, subject.cluster.linksCarryMetadata === true) ?? []),
    ...(opening?.faults ?? []).flatMap((how) => withDependentRound(draw({ how }), random)),
  ];

  const names = shareOf(boundariesOf(subject, true), index);
  const boundaries = boundaryRounds(names, random).take(names.length);
  const hasIsr = subject.enforces('ELE-033');
  const due = hasIsr ? [] : names.filter((name) => boundaryRow(name).isEarly);
  const isShort = (): boolean =>
    lengthOf(rounds) < (hasIsr ? leastLength.withIsr : leastLength.withoutIsr) ||
    rounds.filter((round) => 'fault' in round).length < due.length;
  while (isShort()) {
    const { value: atBoundary } = boundaries.next();
    if (atBoundary) rounds.push(atBoundary);
    if (isShort()) rounds.push(...withDependentRound(draw(), random));
  }
  return rounds;
}
