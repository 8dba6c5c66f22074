/**
 * The situations of a soak, in order, chosen by its seed among those that the subject offers.
 *
 * Shape   pure functions. If there are several controllers, every second kill hits the active one.
 */
import type { Capability } from '../driver/subject/operations.ts';
import type { SituationName } from '../faults/situations.ts';

/**
 * Besides the situations: a kill that loses unflushed bytes, a move of a leader of the load, and only load.
 */
export type Fault = SituationName | 'lost-tail' | 'move' | 'rest';

export interface Offer {
  readonly capabilities: ReadonlySet<Capability>;
  /** The nodes have the files of Apache Kafka, and the runner can change them. */
  readonly hasKafkaFiles: boolean;
  /** Nodes can be stopped cleanly and started again. */
  readonly canRestart: boolean;
  /** Another node can take over from a lost one. */
  readonly canFailOver: boolean;
  readonly hasStandbyControllers: boolean;
}

export interface PlanSize {
  readonly kills: number;
  readonly moves?: number | undefined;
  /** If it is odd, the plan begins with the second of two kills. */
  readonly killsBefore?: number | undefined;
}

const given = (isOffered: boolean, ...faults: Fault[]): Fault[] => (isOffered ? faults : []);

/**
 * The choices for a kill with this number. One that the subject lacks becomes the nearest fault that it has.
 */
function killsFor(number: number, { capabilities, canFailOver, ...offer }: Offer): Fault[] {
  const pauses = canFailOver && capabilities.has('pause');
  if (!capabilities.has('crash'))
    return [pauses ? 'paused' : offer.canRestart ? 'restarted-cleanly' : 'rest'];
  if (!canFailOver) return ['restarted'];
  if (number % 4 === 0 && pauses) return ['truncated-at-start'];
  if (number % 2 === 1 && offer.hasStandbyControllers) return ['new-controller'];
  const losses: Fault[] = offer.hasKafkaFiles ? ['lost-tail'] : given(capabilities.has('wipe'), 'wiped');
  return ['killed', ...losses, ...given(number % 2 === 1, 'restarted', 'killed-with-controller')];
}

const betweenKills = ({ capabilities, canFailOver }: Offer): Fault[] =>
  given(
    canFailOver,
    ...given(capabilities.has('pause'), 'paused', 'stalled-follower', 'truncated', 'follower-ahead'),
    ...given(capabilities.has('links'), 'cut-link', 'slow-link'),
    ...given(capabilities.has('links') || capabilities.has('isolate'), 'isolated'),
  );

/** `random` returns an integer below its argument. */
export function planFaults(
  { kills, moves = 0, killsBefore = 0 }: PlanSize,
  offer: Offer,
  random: (bound: number) => number,
): Fault[] {
  const oneOf = (faults: readonly Fault[]): Fault[] =>
    faults.length > 0 ? [faults[random(faults.length)]!] : [];
  const movesBefore = (kill: number): number => Math.ceil((kill * moves) / kills);
  const moved = (count: number): Fault[] => Array.from({ length: count }, () => 'move');
  if (kills === 0) return moved(moves);
  return Array.from({ length: kills }, (_, at) => [
    ...moved(movesBefore(at + 1) - movesBefore(at)),
    ...(random(2) === 0 ? [] : oneOf(betweenKills(offer))),
    ...oneOf(killsFor(killsBefore + at, offer)),
  ]).flat();
}

const leaderKills = ['killed', 'restarted', 'truncated-at-start', 'wiped', 'lost-tail'] as const;
const controllerKills = ['killed-with-controller', 'new-controller'] as const;
const counted = {
  kills: [...leaderKills, ...controllerKills],
  killedLeaders: leaderKills,
  killedControllers: controllerKills,
  moves: ['move'],
} satisfies Record<string, readonly Fault[]>;

export type FaultCounts = Readonly<Record<keyof typeof counted | 'lostBytes', number>>;

export function countFaults(done: readonly Fault[], lostBytes: number): FaultCounts {
  const counts = Object.entries<readonly Fault[]>(counted).map(([name, faults]) => [
    name,
    done.filter((fault) => faults.includes(fault)).length,
  ]);
  return { ...Object.fromEntries(counts), lostBytes };
}
