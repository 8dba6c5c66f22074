/**
 * A *scope* is one partition, group or transactional id. It has the events that concern it, and the
 * contradictions among them. A long test has too many events, so old ones are condensed and then dropped. The
 * first contradictions and their events stay.
 */
import { errorName } from '../../../../spec/protocol/errors.ts';
import type { TranscriptFrame } from '../../../driver/client/transcript.ts';
import { limits } from '../../../driver/limits.ts';
import type { Tree, Value } from '../../../wire/tree.ts';
import type { JudgedAnswer } from './events.ts';
import { byTime, type Contradiction, condensed, type Question, type TimelineEvent } from './events.ts';

/** A request, decoded. */
export interface Request {
  readonly api: string;
  readonly version: number;
  readonly node: number;
  readonly sentMs: number;
  readonly request: Tree;
}

/** A request and what came back. */
export interface DecodedExchange extends Request {
  readonly atMs: number;
  /** The time of the last fault or repair before the response. */
  readonly lastFaultMs: number | undefined;
  /** Absent if none came, or if it cannot be read. */
  readonly response: Tree | undefined;
  readonly frames: readonly TranscriptFrame[];
  /** Whether the runner has started this node between that time and the request. */
  hasRestarted(node: number, sinceMs: number): boolean;
  /** The events that it has caused. */
  readonly events: { readonly scope: Scope; readonly event: TimelineEvent }[];
}

/** A value that a node has acknowledged or returned. */
export interface Sighting {
  /** Absent if the node should have returned one. */
  readonly value: string | undefined;
  readonly event: TimelineEvent;
  /** It does not agree with an earlier one. */
  readonly isWrong?: boolean;
}

/** What was acknowledged and returned for each offset of a partition, or each partition of a group. */
export interface Comparison {
  readonly heading: string;
  readonly rows: readonly (readonly [key: string, sightings: readonly Sighting[]])[];
}

/** An event without the fields that its exchange supplies. */
export type EventContent = Omit<TimelineEvent, 'atMs' | 'node' | 'frames'> & { readonly node?: number };

const mostEvents = 4_000;
const mostContradictions = 20;
/** So many events before the first contradiction are never dropped. */
const eventsBefore = 200;

export abstract class Scope {
  /** A name such as `partition orders-0`. */
  readonly name: string;
  /** The transactional ids that write to it. The report of a failure shows their outcomes too. */
  readonly related = new Set<Scope>();
  contradictions: Contradiction[] = [];
  /** The first contradiction of each kind that violates a requirement, and the first that is a loss. */
  readonly violations: Contradiction[] = [];
  /** For each question, the first right answer after a fault and the first wrong ones that count. */
  readonly answers: (JudgedAnswer & { readonly question: Question })[] = [];
  /** There were more wrong answers to one question than `answers` keeps. */
  hasDroppedAnswers = false;
  /**
   * The cluster does not return even a new write to it, with no fault in between. That is no loss, but
   * another bug.
   */
  isUnreadable = false;
  readonly #byEvent = new WeakMap<TimelineEvent, Contradiction>();
  #events: TimelineEvent[] = [];
  #beforeContradiction: TimelineEvent[] = [];

  constructor(name: string) {
    this.name = name;
  }

  /** Returns the table of acknowledged and returned values that explains the contradiction. */
  abstract comparison(contradiction: Contradiction | undefined): Comparison;

  get events(): TimelineEvent[] {
    return [...new Set([...this.#beforeContradiction, ...this.#events])].sort(byTime);
  }

  /** All contradictions that it has kept, some of them twice. */
  get allContradictions(): Contradiction[] {
    return [
      ...this.violations,
      ...this.answers.flatMap(({ contradiction }) => contradiction ?? []),
      ...this.contradictions,
    ];
  }

  /** Creates an event for an exchange, and adds it to the timeline of this scope. */
  add(decoded: DecodedExchange, said: EventContent): TimelineEvent {
    const event = this.mention(decoded, said);
    if (this.#events.push(event) > mostEvents) this.#thinOut();
    return event;
  }

  /**
   * Creates an event for an exchange without adding it to the timeline. It is shown only if a check fails on
   * it.
   */
  mention({ atMs, node, frames, events }: DecodedExchange, said: EventContent): TimelineEvent {
    const event = { atMs, node, frames, ...said };
    events.push({ scope: this, event });
    return event;
  }

  /** Returns the first contradiction that this event has shown, even if it was withdrawn later. */
  contradictionIn(event: TimelineEvent): Contradiction | undefined {
    return this.#byEvent.get(event);
  }

  /**
   * Records a contradiction, up to a limit of similar ones. The first violation of each kind is always kept.
   * A loss goes only into `violations`.
   */
  contradict(contradiction: Contradiction): void {
    const { about, isAbsence, event, violates, isLoss } = contradiction;
    const coversIt = (each: Contradiction): boolean => each.violates === violates && (each.isLoss || !isLoss);
    if (violates && !this.violations.some(coversIt)) this.violations.push(contradiction);
    else if (violates && contradiction.isCopy) this.#preferCause(contradiction);
    // The contradiction of a loss was already recorded, before the read of the whole log showed that it is
    // one.
    if (isLoss) return;

    if (!this.#byEvent.has(event)) this.#byEvent.set(event, contradiction);
    const similar = this.contradictions.filter(
      (each) => each.about === about && each.isAbsence === isAbsence && each.event.node === event.node,
    );
    if (similar.length === mostContradictions || similar.at(-1)?.event === event) return;
    if (about === 'data' && !this.contradictions.some((each) => each.about === about))
      this.#beforeContradiction = this.#events.slice(-eventsBefore);
    this.contradictions.push(contradiction);
  }

  /** Keeps an answer that counts, if there is one, up to a limit of similar ones. */
  keepAnswer(question: Question, answer: JudgedAnswer | undefined): void {
    if (answer === undefined) return;
    const isRight = !answer.contradiction;
    const similar = this.answers.filter(
      (each) => each.question === question && !each.contradiction === isRight,
    );
    if (similar.length < (isRight ? 1 : limits.explainedAnswers.most))
      this.answers.push({ ...answer, question });
    else if (!isRight) this.hasDroppedAnswers = true;
  }

  /**
   * Puts a second copy of a record in the place of a violation at a later offset, which the copy explains.
   */
  #preferCause(copy: Contradiction): void {
    const at = this.violations.findIndex(
      ({ violates, isLoss, offset = -1 }) => violates === copy.violates && !isLoss && offset > copy.offset!,
    );
    if (at >= 0) this.violations[at] = copy;
  }

  /** Condenses the older half of the events, and drops the oldest of them, to bound the memory. */
  #thinOut(): void {
    const old = condensed(this.#events.splice(0, mostEvents / 2), new Set(this.#beforeContradiction));
    const roles = old.filter(({ kind }) => kind === 'role').slice(-mostEvents / 8);
    const others = old.filter(({ kind }) => kind !== 'role').slice(-mostEvents / 8);
    this.#events = [...roles, ...others, ...this.#events].sort(byTime);
  }
}

/** The event of a response of which only the error code matters, or of a missing response. */
export function outcomeEventOf(
  { api, response, frames }: DecodedExchange,
  errorCode: Value | undefined,
): EventContent {
  const refusal = (text: string, caption: string): EventContent => ({ kind: 'refusal', text, caption });
  const { what } = frames.at(-1)!;
  if (what === 'closed') return refusal(`closes the connection instead of answering ${api}`, 'closed');
  if (what === 'timeout') return refusal(`has not answered ${api}`, 'no answer');
  if (response === undefined) return refusal(`answers ${api} with bytes that cannot be read`, 'unreadable');
  if (!errorCode) return { kind: 'other', text: `answers ${api}`, caption: 'response' };
  const name = errorName(Number(errorCode)) ?? `error ${errorCode}`;
  return refusal(`answers ${api} with ${name}`, `error ${errorCode}`);
}
