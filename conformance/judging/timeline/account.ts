/**
 * A failed test may have thousands of events. Its *account* is the few that explain the failure, in their
 * order, such as the acknowledgement of a record, a kill, and the Fetch that lacks the record. This file
 * chooses them, and prints them in at most 15 lines.
 *
 * The *focus* is the partition or group that the failure is about, with its first two responses that
 * contradict each other (`focus.ts`).
 *
 * Units   milliseconds since the case began.
 */
import type { Consequence } from '../../driver/checks/meaning.ts';
import { byTime, condensed, type EventKind, type TimelineEvent } from '../acknowledged/state/events.ts';
import { PartitionScope } from '../acknowledged/state/partition-scope.ts';
import type { Facts } from './facts.ts';
import type { FaultEvent } from './fault-events.ts';
import type { Focus } from './focus.ts';

/**
 * The part of an event in the failure: the earlier or the later of two contradicting responses, or the
 * response at which the test has failed.
 */
export type Mark = 'contradicted' | 'contradiction' | 'noticed';

export interface AccountLine {
  readonly atMs: number;
  /** The node or service, such as `node 2`. */
  readonly who: string;
  readonly text: string;
  readonly mark?: Mark;
  /** An injected fault, the end of a process, or an error that it has printed. */
  readonly isFault?: true;
  /** The end of a process that the runner had not stopped. */
  readonly isExit?: true;
}

export interface Account {
  /** The violated requirements that it explains; none for a case that ended without a failed check. */
  readonly reqs: readonly string[];
  /**
   * The kinds of the failed checks that it explains, as `harmKeyOf` names them. One requirement may be
   * violated in several partitions, with another harm in each. Reports of earlier releases lack them.
   */
  readonly harms?: readonly string[];
  /** The symptom of the checks that it explains: that of a client, or unreadable records. */
  readonly symptom?: string;
  /** The partition, group or transactional id, or `the cluster`. */
  readonly about: string;
  readonly lines: readonly AccountLine[];
  readonly note?: string;
  /** Reports of earlier releases, and the accounts of clients, lack them. */
  readonly facts?: Facts;
}

export interface MarkedEvent extends FaultEvent {
  readonly mark?: Mark;
  /** A later response that shows an absent record to be lost. */
  readonly isConfirmation?: boolean;
  /** It quotes the output of a node. */
  readonly isOutput?: boolean;
  /** It is the last request before a node has ended by itself. */
  readonly isBeforeExit?: boolean;
}

/** Tells apart the failed checks of one test that may each need their own account. */
export const harmKeyOf = (requirement: string, consequence: Consequence): string =>
  `${requirement} ${consequence}`;

const mostEvents = 13;
/** The most events that are neither marked, nor faults, nor changes of a role or state. */
const mostRoutine = 4;
const routineRank = 5;
/** So many writes in a row may have caused a snapshot or a new segment. */
const leastInBurst = 500;

/** Adds to a plain acknowledgement that it was that of a retry, if it was. */
function withRetry(event: TimelineEvent, scope: Focus['scope']): TimelineEvent {
  const isRetry = event.offsets && scope instanceof PartitionScope && scope.roles.firstAttemptOf(event.atMs);
  return isRetry ? { ...event, text: `${event.text} for a batch that is sent again` } : event;
}

/** All events of the focus and those of the cluster, such as faults, condensed and with their marks. */
export function markedEvents(focus: Focus, faults: readonly FaultEvent[]): MarkedEvent[] {
  const { scope, contradiction, confirmation, checked } = focus;
  const marked = new Map<number, MarkedEvent>();
  if (checked) marked.set(checked.atMs, { ...withRetry(checked, scope), mark: 'noticed' });
  if (confirmation) {
    const { event, text } = confirmation;
    marked.set(event.atMs, { ...event, ...marked.get(event.atMs), text, isConfirmation: true });
  }
  if (contradiction) {
    const { earlier, event, text } = contradiction;
    marked.set(earlier.atMs, { ...withRetry(earlier, scope), mark: 'contradicted' });
    marked.set(event.atMs, { ...withRetry({ ...event, text }, scope), mark: 'contradiction' });
  }
  const outcomes = [...(scope?.related ?? [])].flatMap(({ events }) =>
    events.filter((each) => each.isOutcome),
  );
  const others = [...(scope?.events ?? []), ...outcomes].filter(({ atMs }) => !marked.has(atMs));
  const stops = faults.filter(({ endsProcess }) => endsProcess);
  // The time of a response is that at which the case has read it.
  const isReadLate = ({ kind, node, atMs }: TimelineEvent): boolean =>
    (kind === 'write' || kind === 'read') &&
    stops.some((stop) => stop.node === node && stop.atMs < atMs && atMs < stop.untilMs!);
  const kept = new Set([...marked.values(), ...faults]);
  return condensed([...others, ...kept], kept).map((event) =>
    isReadLate(event) ? { ...event, text: `${event.text} (response sent before the node stopped)` } : event,
  );
}

/** The events of the account. Of equally important ones it takes those next to the marked responses. */
export function chosenEvents(events: readonly MarkedEvent[]): MarkedEvent[] {
  const timeOf = (wanted: Mark): number | undefined => events.find(({ mark }) => mark === wanted)?.atMs;
  const contradictedMs = timeOf('contradicted');
  const hasExit = events.some(({ kind, isOutput }) => kind === 'exit' && !isOutput);
  const toMs =
    events.find(({ isConfirmation }) => isConfirmation)?.atMs ??
    timeOf('contradiction') ??
    (hasExit ? undefined : timeOf('noticed')) ??
    events.at(-1)?.atMs ??
    0;
  // A model runs its steps again on new topics. The faults of earlier runs do not concern them.
  const firstMs = events.find(({ kind }) => kind !== 'fault' && kind !== 'repair')?.atMs ?? 0;
  const fromMs = contradictedMs ?? firstMs;
  const lasting = events.find(
    ({ kind, atMs, untilMs }) => kind === 'fault' && atMs < fromMs && fromMs < untilMs!,
  );
  const roles = [lasting?.atMs ?? fromMs, fromMs, toMs].map((ms) =>
    events.findLast(({ kind, atMs }) => kind === 'role' && atMs <= ms),
  );
  const lastFault = events.findLast(({ kind, atMs }) => kind === 'fault' && atMs <= toMs);
  const lastDeletion = events.findLast(({ isDeletion, atMs }) => isDeletion && atMs <= toMs);
  const lastNewStart = events.findLast(
    ({ logStartOffset, atMs }) => logStartOffset !== undefined && atMs <= toMs,
  );
  const lastBurst = events.findLast(
    ({ offsets = [], atMs }) => atMs <= toMs && offsets.some(([first, last]) => last - first >= leastInBurst),
  );
  // A lower rank is more important. Events from `routineRank` on only fill the remaining lines.
  const rankOf = (event: MarkedEvent): number => {
    if (event.mark || event.isConfirmation || event.isBeforeExit) return -1;
    if (roles.includes(event) || event === lastFault || event.atMs === lastFault?.untilMs) return 0;
    if (event === lastBurst || event === lastDeletion || event === lastNewStart) return 1;
    // Errors explain a stall, but rarely a contradiction.
    if (event.kind === 'refusal' && contradictedMs === undefined) return routineRank;
    return ranks[event.kind] + ((event.untilMs ?? event.atMs) < fromMs ? routineRank : 0);
  };
  const distanceOf = ({ atMs }: TimelineEvent): number =>
    Math.min(toMs - atMs, Math.abs(atMs - (contradictedMs ?? toMs)));
  const ranked = events
    .filter(({ atMs, mark, kind, isBeforeExit }) => atMs <= toMs || mark || kind === 'exit' || isBeforeExit)
    .filter(
      (event) =>
        contradictedMs === undefined || (event.untilMs ?? event.atMs) >= firstMs || rankOf(event) <= 0,
    )
    .sort((a, b) => rankOf(a) - rankOf(b) || distanceOf(a) - distanceOf(b));
  const important = ranked.filter((event) => rankOf(event) < routineRank).length;
  return ranked.slice(0, Math.min(mostEvents, important + mostRoutine)).sort(byTime);
}

const ranks: Readonly<Record<EventKind, number>> = {
  exit: 0,
  fault: 2,
  repair: 2,
  role: 3,
  state: 4,
  write: routineRank,
  refusal: routineRank + 1,
  read: routineRank + 1,
  other: routineRank + 1,
};

export const secondsText = (ms: number, digits = 2): string => `${(Math.round(ms) / 1000).toFixed(digits)} s`;

export const eventText = ({ kind, text, count = 1, sinceMs = 0 }: TimelineEvent): string =>
  count > 1 && kind !== 'read' ? `${text} (${count} times since ${secondsText(sinceMs)})` : text;

export const markTexts: Readonly<Record<Mark, string>> = {
  contradicted: 'contradicted later',
  contradiction: 'first contradiction',
  noticed: 'the test fails after this',
};

/** The title, the events in columns, and the note. */
export function accountText({ about, lines, note }: Account): string[] {
  const timeWidth = Math.max(...lines.map(({ atMs }) => secondsText(atMs).length));
  const nameWidth = Math.max(...lines.map(({ who }) => who.length));
  const rows = lines.map(({ atMs, who, text, mark }) => {
    const columns = [secondsText(atMs).padStart(timeWidth), who.padEnd(nameWidth), text];
    return [...columns, ...(mark ? [`<- ${markTexts[mark]}`] : [])].join('  ');
  });
  return [`What happened to ${about}:`, ...rows, ...(note === undefined ? [] : [note])];
}
