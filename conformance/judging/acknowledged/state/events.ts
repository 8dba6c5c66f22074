/**
 * Defines the events of a test, such as "node 2 acknowledges offset 7", and the contradictions between them.
 * The check of acknowledged data and the timeline of a failure are both made from these.
 *
 * Units   times are milliseconds since the case began. No two exchanges or faults have the same time.
 */
import type { TranscriptFrame } from '../../../driver/client/transcript.ts';

export type EventKind =
  // The runner disturbs a node, or undoes that.
  | 'fault'
  | 'repair'
  // A process ends by itself, or prints its last lines before that.
  | 'exit'
  // A response names another leader, ISR or coordinator.
  | 'role'
  // A new generation or producer epoch, the outcome of a transaction, or the deletion of a topic.
  | 'state'
  | 'write'
  | 'read'
  // An error, a closed connection or no response.
  | 'refusal'
  | 'other';

/** A request, or a request and its response. */
export type Frames = readonly TranscriptFrame[];

type OffsetRange = readonly [first: number, last: number];

export interface TimelineEvent {
  readonly atMs: number;
  /** The id of a node, or the name of a service. */
  readonly node: number | string;
  readonly kind: EventKind;
  /** Continues a sentence that begins with the node. */
  readonly text: string;
  /** A word or two for the picture. */
  readonly caption: string;
  /** The offsets of the records that it acknowledges. */
  readonly offsets?: readonly OffsetRange[];
  /** It ends a transaction, if one is open. */
  readonly isOutcome?: boolean;
  /** It deletes the topic. */
  readonly isDeletion?: boolean;
  /** The log start offset that a DeleteRecords response has returned. */
  readonly logStartOffset?: number;
  /** The producer of the idempotent write that it acknowledges. */
  readonly producerId?: number;
  readonly producerEpoch?: number;
  /** The label of the band that a `role` event begins in the picture. Without it no node has the role. */
  readonly role?: string;
  /** The number of events that it stands for, and the time of the first. */
  readonly count?: number;
  readonly sinceMs?: number;
  /** The request and its response, unless they were dropped. */
  frames?: readonly TranscriptFrame[] | undefined;
}

/**
 * What has happened to acknowledged data. `missing`, `replaced` and `repeated` are about records; a
 * `disputed` topic is known to only a minority.
 */
export type ViolationKind = 'topic' | 'disputed' | 'missing' | 'replaced' | 'repeated' | 'commit' | 'outcome';

/** What a client asks a node between two faults. */
export type Question = 'latest-offset' | 'committed-offset' | 'same-record' | 'next-record';

/** A response that does not agree with an earlier one. */
export interface Contradiction {
  readonly event: TimelineEvent;
  readonly earlier: TimelineEvent;
  /** Replaces the text of the event. */
  readonly text: string;
  /** `data`: records or committed offsets. Otherwise the API whose responses disagree. */
  readonly about: string;
  readonly offset?: number;
  /** The record that is lost or changed. */
  readonly value?: string | undefined;
  /** A record is only absent, as on a replica that lags. It is withdrawn when the record is served. */
  readonly isAbsence?: boolean;
  /** The response has records after the absent one. No replica that lags does that. */
  readonly isSkipped?: boolean;
  /** The skipped record is the one that the Fetch has asked for. */
  readonly isAtFetchOffset?: boolean;
  /** The value of the record in its place. */
  readonly replacement?: string;
  /** The record in its place is a second copy of an earlier one. */
  readonly isCopy?: boolean;
  /** A read of the whole log has found the record at no offset. */
  isLoss?: boolean;
  /** The offset that a response has returned as the latest one, and the higher one of an earlier response. */
  readonly latest?: { readonly returned: number; readonly earlier: number };
  /** What is violated. Without this, the contradiction only explains a check that a case has failed. */
  readonly violates?: ViolationKind;
  /** Some correct brokers do this, so it explains only a failure of this requirement. */
  readonly onlyFor?: string;
}

export const offsetsText = (first: number, last: number): string =>
  first === last ? `offset ${first}` : `offsets ${first} to ${last}`;

export const rangeText = (first: number, last: number): string =>
  first === last ? `${first}` : `${first}–${last}`;

const shownRanges = 4;

/** Merges adjacent ranges of offsets, and returns them with the text and caption of their acknowledgement. */
export function acknowledgement(
  ranges: readonly OffsetRange[],
): Pick<TimelineEvent, 'text' | 'caption' | 'offsets'> {
  const offsets: [number, number][] = [];
  for (const [first, last] of ranges.toSorted(([a], [b]) => a - b)) {
    const before = offsets.at(-1);
    if (before && first <= before[1] + 1) before[1] = Math.max(before[1], last);
    else offsets.push([first, last]);
  }

  const first = offsets[0]![0];
  const last = offsets.at(-1)![1];
  const list = offsets.map(([from, to]) => (from === to ? from : `${from} to ${to}`)).join(', ');
  return {
    text: `acknowledges ${first === last ? 'offset' : 'offsets'} ${list}`,
    caption: `ack ${offsets.length === 1 ? rangeText(first, last) : `${first}, …`}`,
    offsets,
  };
}

export const byTime = (a: { readonly atMs: number }, b: { readonly atMs: number }): number => a.atMs - b.atMs;

const routine: readonly EventKind[] = ['write', 'read', 'refusal', 'other'];

/** Joins the similar events of each node between two faults, changes of state or `kept` events. */
export function condensed(
  events: readonly TimelineEvent[],
  kept: ReadonlySet<TimelineEvent> = new Set(),
): TimelineEvent[] {
  const all: TimelineEvent[] = [];
  const places = new Map<string, number>();
  for (const event of events.toSorted(byTime)) {
    const { node, kind, text, offsets } = event;
    if (kept.has(event) || !routine.includes(kind)) {
      places.clear();
      all.push(event);
      continue;
    }
    const key = `${node} ${kind} ${kind === 'read' || offsets ? '' : text}`;
    const place = places.get(key);
    const both = place === undefined ? undefined : joined(all[place]!, event);
    if (both) all[place!] = both;
    else places.set(key, all.push(event) - 1);
  }
  return all.sort(byTime);
}

/**
 * Merges two similar events into a copy of the later one. Returns `undefined` if that would list too many
 * ranges of offsets.
 */
function joined(first: TimelineEvent, second: TimelineEvent): TimelineEvent | undefined {
  const sinceMs = first.sinceMs ?? first.atMs;
  if (!first.offsets || !second.offsets)
    return { ...second, sinceMs, count: (first.count ?? 1) + (second.count ?? 1) };
  const both = acknowledgement([...first.offsets, ...second.offsets]);
  return both.offsets!.length > shownRanges ? undefined : { ...second, sinceMs, ...both };
}

/** An answer after a fault. It is right if it has no contradiction. */
export interface JudgedAnswer {
  readonly sentMs: number;
  readonly contradiction: Contradiction | undefined;
  /** The node has given another wrong answer before it proved its role. */
  readonly isRepeated?: boolean;
  /** The wrong latest offset is a high watermark that a follower can have had when it became the leader. */
  readonly isLagging?: boolean;
}
