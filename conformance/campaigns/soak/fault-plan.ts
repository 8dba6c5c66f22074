/**
 * The faults of a soak, in order, chosen by its seed.
 *
 * Shape   pure function. Every second kill hits the leader of a partition, the first one if `killsBefore` is even; between two kills there may be another fault. If there are
 *         several controllers, the other kills hit the active one.
 * Units   durations are milliseconds.
 */

/** The node that a fault hits: the leader of a random partition, a random broker, or the active controller. */
export type Victim = 'leader' | 'broker' | 'controller';

export type Fault =
  | {
      readonly kind: 'kill';
      readonly victim: Victim;
      /** The node also loses what it had not flushed, or all its data. */
      readonly losesTail: boolean;
      readonly losesDisk?: boolean;
      /** The other brokers are paused before, so that they lack what the victim acknowledges alone. */
      readonly isAlone?: boolean;
    }
  /** A clean stop and a start, if the subject allows them. */
  | { readonly kind: 'restart'; readonly victim: Victim; readonly orRestMs: number }
  | { readonly kind: 'isolate'; readonly victim: Victim; readonly forMs: number }
  /** Only load, on a subject that offers no fault. */
  | { readonly kind: 'rest'; readonly forMs: number }
  | { readonly kind: 'pause'; readonly victim: Victim; readonly forMs: number }
  /** Both directions between two nodes, or only one. */
  | { readonly kind: 'cut'; readonly isOneWay: boolean; readonly forMs: number }
  | { readonly kind: 'slow'; readonly delayMs: number; readonly forMs: number }
  /** No fault, but a work of operators that meets the same load: another replica becomes the leader. */
  | { readonly kind: 'move' };

/** Chooses the faults around this number of kills, with leader moves between them. `random` returns an integer below its argument. */
export function planFaults(
  kills: number,
  random: (bound: number) => number,
  moves = 0,
  hasStandbyControllers = false,
  killsBefore = 0,
): Fault[] {
  const victim = (): Victim => (['leader', 'broker', 'controller'] as const)[random(3)]!;
  const others: readonly (() => Fault)[] = [
    // Some nodes sleep past their session, others wake up before anybody has missed them.
    () => ({ kind: 'pause', victim: victim(), forMs: 500 + random(9_500) }),
    () => ({ kind: 'cut', isOneWay: random(2) === 0, forMs: 500 + random(9_500) }),
    () => ({ kind: 'slow', delayMs: 20 + random(480), forMs: 1_000 + random(4_000) }),
  ];
  const movesBefore = (kill: number): number => Math.ceil((kill * moves) / kills);
  const moved = (count: number): Fault[] => Array.from({ length: count }, () => ({ kind: 'move' }));
  if (kills === 0) return moved(moves);
  return Array.from({ length: kills }, (_, at): Fault[] => {
    const isLeader = (killsBefore + at) % 2 === 0;
    const target = isLeader ? 'leader' : hasStandbyControllers ? 'controller' : victim();
    const kill: Fault = {
      kind: 'kill',
      victim: target,
      losesTail: target !== 'controller' && random(2) === 0,
    };
    return [
      ...moved(movesBefore(at + 1) - movesBefore(at)),
      ...(random(2) === 0 ? [kill] : [others[random(others.length)]!(), kill]),
    ];
  }).flat();
}
