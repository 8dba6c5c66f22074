/**
 * What the reader can do to a cluster, and the text for it in a link.
 *
 * Shape   an action is a verb with numbers, such as `kill.2`. A link has each with its time: `1500.kill.2`.
 */

/** The numbers that each verb takes. The first is a node. */
const verbs = {
  /** The next step of the scenario. */
  next: 0,
  write: 1,
  /** With the key `k<number>`. */
  put: 2,
  /** From an offset, with read_committed. */
  read: 2,
  /** From offset 0, with read_uncommitted, which is the default of consumers. */
  consume: 1,
  metadata: 1,
  /** A transaction with this many records. */
  begin: 2,
  abort: 1,
  /** The consumer with this number. */
  join: 2,
  crash: 2,
  start: 1,
  stop: 1,
  kill: 1,
  /** A power failure, which loses every byte that was not flushed. */
  unplug: 1,
  /** Deletes the directory of the partition on a broker that is down. */
  wipe: 1,
  pause: 1,
  resume: 1,
  isolate: 1,
  rejoin: 1,
  /** One direction between two nodes. */
  cut: 2,
  mend: 2,
  /** Holds back only the Fetch responses of that direction, until `mend`. */
  hold: 2,
  /** Sets `min.insync.replicas` of the topic through a broker. */
  minimum: 2,
} as const;

export type Verb = keyof typeof verbs;
export type Action = readonly [verb: Verb, ...numbers: number[]];

export interface TimedAction {
  readonly atMs: number;
  readonly action: Action;
}

export const actionsText = (actions: readonly TimedAction[]): string =>
  actions.map(({ atMs, action }) => [atMs, ...action].join('.')).join('_');

/** `undefined` if the text is not what `actionsText` writes. */
export function parseActions(text: string): TimedAction[] | undefined {
  const parsed = (text === '' ? [] : text.split('_')).map((word) => {
    const [, atMs, verb = '', rest = ''] = /^(\d{1,7})\.([a-z]+)((?:\.\d{1,4})*)$/.exec(word) ?? [];
    const numbers = rest.split('.').slice(1).map(Number);
    if (!Object.hasOwn(verbs, verb) || verbs[verb as Verb] !== numbers.length) return undefined;
    return { atMs: Number(atMs), action: [verb as Verb, ...numbers] as const };
  });
  return parsed.every((each) => each !== undefined) ? parsed : undefined;
}
