/**
 * Draws the rounds of faults at random. Some bugs need two particular rounds in a row, which independent
 * draws seldom give. So there are also fixed pairs, and drawn rounds that bring their successor with them.
 *
 * In a round, `out` names the node that is taken out, `how` the fault, `restart` the other nodes that restart
 * meanwhile, and `until` what the round waits for (`round.ts`).
 */
import { mostRounds, type Round, roundValues, simplestRound } from './round.ts';

/**
 * One of so many groups of rounds causes an election with an outdated log. These find so many bugs that even
 * a short run must have several.
 */
const groupsPerDivergence = 4;

/**
 * Lets a node miss changes of the metadata, and then ask for votes before any other one does. An outdated
 * node seldom wins that race by chance, so the other voter is restarted.
 */
export const outdatedVoter: readonly Round[] = [
  { ...simplestRound, out: 'not-controller', how: 'cut', until: 'clients' },
  { ...simplestRound, out: 'controller', restart: 'up-to-date', until: 'clients' },
];

/**
 * Leaves the controller alone with changes until it steps down, and then gives it only one other voter. Its
 * log is the longest, so it must campaign again.
 */
export const formerController: Round = {
  ...simplestRound,
  out: 'not-controller',
  aloneMs: 4_000,
  writes: 5,
  until: 'clients',
};

/**
 * Kills a broker, and then the controller before that broker has returned. The next controller finds
 * partitions without a leader, and replicas that have left their ISRs.
 */
export const overlappingFaults: readonly Round[] = [
  { ...simplestRound, out: 'not-controller', until: 'clients' },
  { ...simplestRound, out: 'controller', until: 'clients' },
];

/**
 * Lets the controller lose its role, and then makes it the only running broker. It gets its former roles
 * again, without a restart in between.
 */
export const returningController: readonly Round[] = [
  { ...simplestRound, out: 'controller', how: 'pause', until: 'clients' },
  { ...simplestRound, out: 'controller', restart: 'up-to-date', until: 'clients' },
];

/** Draws the fields of a round that are not fixed. */
export type DrawRound = (fixed?: Partial<Round>) => Round;

/**
 * Returns a function that draws rounds. It draws each field without replacement, so that even a few rounds
 * have most kinds of faults.
 */
export function roundDrawer(random: (bound: number) => number): DrawRound {
  const fields = Object.entries(roundValues).map(([name, all]) => ({ name, all, left: [] as unknown[] }));
  const draw = ({ name, all, left }: (typeof fields)[number]): [string, unknown] => {
    if (left.length === 0) left.push(...all);
    return [name, left.splice(random(left.length), 1)[0]];
  };
  return (fixed = {}) =>
    ({ ...Object.fromEntries(fields.filter(({ name }) => !(name in fixed)).map(draw)), ...fixed }) as Round;
}

/** Draws groups of rounds that must follow each other. */
export function drawRoundGroups(random: (bound: number) => number): Round[][] {
  const draw = roundDrawer(random);
  const roleAt = (at: number): Round['out'] =>
    at % (2 * groupsPerDivergence) === 1 ? 'leader' : 'controller';

  return Array.from({ length: mostRounds }, (_, at) =>
    at % groupsPerDivergence === 1 ? outdatedLeader(draw, roleAt(at)) : withDependentRound(draw(), random),
  );
}

/**
 * Cuts off a leader with many writes, and lets the next election need it. Its successor gets few writes, so
 * the outdated log is the longest. After a restart the nodes know only what they have on their disks.
 */
export function outdatedLeader(draw: DrawRound, out: Round['out']): Round[] {
  const round = draw({ out, how: 'cut', writes: 60, until: 'write' });
  return [
    { ...round, hasBurst: false },
    { ...round, restart: 'all', aloneMs: 0, busy: 0, writes: 1, until: 'clients' },
  ];
}

/**
 * Returns the round alone, or with a successor. After a wipe or a burst of writes, the successor may stop
 * another follower, so that the cluster depends on the node that has had to catch up.
 */
export function withDependentRound(round: Round, random: (bound: number) => number): Round[] {
  const { how, hasBurst } = round;
  const next = { ...round, aloneMs: 0, busy: 0, writes: 1, until: 'clients' } as const;
  // The next write needs a follower that was far behind. A new leader would start its replication anew.
  if ((how === 'wipe' || hasBurst) && random(2) > 0)
    return [
      { ...next, out: 'next', restart: 'none' },
      { ...next, out: 'last', how: 'stop', hasBurst: false },
    ];
  return [round];
}
