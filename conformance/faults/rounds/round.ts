/**
 * One round of faults, as data. `rounds.ts` runs it.
 *
 * A round names nodes by their roles, such as the leader, and never by their ids. So rounds can be removed
 * from a failing sequence to shrink it, and the rest still runs. The first value of each field is the
 * simplest.
 */

const times = <const Value>(count: number, value: Value): Value[] => Array(count).fill(value);

/** The values of each field of a round. A value that stands several times is drawn more often. */
export const roundValues = {
  /** The node that is left out. Those of the round before return at the same moment. */
  out: [...times(6, 'leader'), 'controller', 'coordinator', 'next', 'last'],
  how: [
    ...times(2, 'kill'),
    ...times(5, 'cut'),
    ...(['pause', 'restart', 'stop', 'wipe', 'power', 'cut-partly'] as const),
  ],
  /** The links that `cut-partly` cuts: those with one peer, all to the node, or all from it. */
  links: ['one', 'incoming', 'outgoing'],
  /** Whether a second node is left out, in a cluster of five. */
  isPair: [false, true],
  /** Which of the other nodes are killed and started at once. */
  restart: [...times(4, 'none'), 'next', 'last', 'all', 'all'],
  /** For so long the node first runs without any other one. With `not-controller`, the controller does. */
  aloneMs: [...times(15, 0), 300, 4_000],
  /** The fault comes under load, after so many responses. */
  busy: [...times(6, 0), 3, 20],
  /** The writes that the node gets and cannot replicate, and those that each other node gets. */
  writes: [0, 1, 5, 60, 60, 60],
  otherWrites: [0, 0, 1, 5],
  /**
   * The delay on the links of the other nodes, until they acknowledge a write. It makes each step of their
   * recovery last longer.
   */
  delayMs: [0, 0, 0, 80],
  /**
   * The next round begins after one record and topic, after all clients have worked, or as soon as a leader
   * is named.
   */
  until: ['write', ...times(5, 'clients'), 'election'],
  /** Whether the round ends with enough writes to cause a snapshot and a new segment. */
  hasBurst: [...times(6, false), true],
} as const;

/** All values of the fields, with those that only the fixed rounds of `draw-rounds.ts` use. */
export const possibleValues = {
  ...roundValues,
  out: [...roundValues.out, 'not-controller'],
  restart: [...roundValues.restart, 'up-to-date'],
} as const;

export type Round = { readonly [Name in keyof typeof possibleValues]: (typeof possibleValues)[Name][number] };

/** The length of a sequence, which limits the memory of the checker of acknowledged data. */
export const mostRounds = 100;

/** The round with the first value of each field: it kills the leader. */
export const simplestRound = Object.fromEntries(
  Object.entries(roundValues).map(([name, [first]]) => [name, first]),
) as Round;
