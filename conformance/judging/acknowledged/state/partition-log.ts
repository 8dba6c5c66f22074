/**
 * Compares what a partition has acknowledged at each offset with what it serves there later.
 *
 * A record is *settled* once it was acknowledged with acks=-1 or served to a consumer, and *required* if it
 * was acknowledged. Another record in its place is a violation at once. Its absence is one only in a final
 * read, because a replica may lag. Either is a loss only if a read of the whole log finds the record at no
 * other offset, or, until such a read, if the record is overwritten.
 */
import type { Contradiction, TimelineEvent } from './events.ts';
import { type ServedRecord, type ShortRecord, valueText } from './records.ts';
import type { Comparison, DecodedExchange, Sighting } from './scope.ts';
import { SentRecords } from './sent-records.ts';
import type { Removals } from './topic-state.ts';
import type { Transaction } from './transactions.ts';

export interface RequiredRecord extends ShortRecord {
  readonly event: TimelineEvent;
  readonly sentMs: number;
  readonly transaction?: Transaction | undefined;
  /** When the last Fetch was sent that has returned it. */
  readAtMs?: number;
}

/**
 * All that is known about one offset. A *sighting* is a value that a node has acknowledged or served there.
 */
interface Slot {
  readonly sightings: Sighting[];
  /** The first value that was durably acknowledged or served here. It never changes. */
  settled?: Sighting;
  required?: RequiredRecord | undefined;
  served?: { readonly record: ServedRecord; readonly event: TimelineEvent };
}

/** A required record that is not at its offset, with the response that shows this. */
interface Displaced {
  readonly record: RequiredRecord;
  readonly contradiction: Contradiction;
}

const rowsBefore = 3;
const shownRows = 24;
/** The default retention of a broker is taken to be longer than this. */
const leastRetentionMs = 3_600_000;
const defaultRetentionMs = 7 * 24 * 3_600_000;

export class PartitionLog {
  readonly sent: SentRecords;
  /** The bounds of the log, as the last responses have stated them. */
  startOffset = 0;
  highWatermark = 0;
  lastStableOffset: number | undefined;
  /** The highest offset of a DeleteRecords request. */
  deletedBelow = 0;
  /** The number of required records that the log lacks, and of those that it has at another offset. */
  lost = 0;
  moved = 0;
  /**
   * The required records that are not at their offsets, until a read of the whole log has looked for them.
   */
  readonly displaced: Displaced[] = [];
  /**
   * The number of required records that it did not serve before a restart, and that are no longer required.
   */
  unserved = 0;
  /** It has served a record at the offset of its acknowledgement. */
  wasReadBack = false;
  /**
   * Whether EndTxn tells the outcomes of transactions. It does not if the case has written markers itself.
   */
  knowsOutcomes = true;
  /** No old offsets were dropped. */
  isWhole = true;
  readonly #slots = new Map<number, Slot>();
  /** The slots at which each value was served. */
  readonly #copies = new Map<string, Slot[]>();
  readonly #lastOffsetOfKey = new Map<string, number>();
  readonly #disputed: number[] = [];
  readonly #removals: readonly Removals[];
  readonly #mostOffsets: number;
  readonly #report: (contradiction: Contradiction) => void;

  /** At most the last `mostOffsets` offsets are kept. */
  constructor(
    removals: readonly Removals[],
    mostOffsets: number,
    report: (contradiction: Contradiction) => void,
  ) {
    this.sent = new SentRecords(mostOffsets);
    this.#mostOffsets = mostOffsets;
    this.#removals = removals;
    this.#report = report;
  }

  /**
   * Whether deletion, retention or compaction may have removed records. With its records a partition may also
   * lose the state of their producers.
   */
  get mayHaveGaps(): boolean {
    return this.deletedBelow > 0 || this.#removals.some((each) => each.byCompaction || each.byRetention);
  }

  /**
   * Whether a follower with all records below `endOffset` can have this high watermark when it becomes the
   * leader. It got a high watermark together with the last of these records, so that one covers every record
   * that was acknowledged before the last was sent. And a high watermark is never within a batch.
   */
  mayLagAt(highWatermark: number, endOffset: number): boolean {
    const unknown = [...this.#slots]
      .filter(([offset]) => offset >= highWatermark && offset < endOffset)
      .flatMap(([, { required }]) => required ?? []);
    const lastSentMs = unknown.reduce((latest, { sentMs }) => Math.max(latest, sentMs), 0);
    const batchBelow = this.#slots.get(highWatermark - 1)?.required?.event;
    return unknown.every(({ event }) => event.atMs > lastSentMs && event !== batchBelow);
  }

  /**
   * Records the acknowledgement of a record, and reports it if its offset had another value. `isRequired`
   * says that the acknowledgement promises to keep the record.
   */
  acknowledged(record: RequiredRecord, isRequired: boolean): void {
    const { offset, value, event } = record;
    const slot = this.#addSighting(offset, { value, event });
    this.#noteKey(record);
    if (isRequired) slot.settled ??= { value, event };
    const before = slot.required ?? slot.settled;
    if (before && before.value !== value) {
      const text = `acknowledges offset ${offset} again: ${value} replaces ${before.value}`;
      this.#reportReplaced(slot, { event, offset, text, replacement: value }, isRequired);
    }
    if (isRequired) slot.required ??= record;
  }

  /**
   * Records a fetched record, and reports it if it replaces another one, is a duplicate, or has the wrong
   * transaction outcome.
   */
  served({ sentMs, request }: DecodedExchange, record: ServedRecord, event: TimelineEvent): void {
    const { offset, value } = record;
    const slot = this.#addSighting(offset, { value, event });
    const { required } = slot;
    slot.settled ??= { value, event };
    const isCopy = slot.served?.record.value !== value && this.#countCopy(slot, record, event);
    slot.served = { record, event };

    const change = changeOf(record, required ?? slot.settled);
    if (change !== undefined) {
      const wasRequiredBeforeFetch = required !== undefined && required.event.atMs < sentMs;
      const text = isCopy ? `${change}: it is stored twice, and shifts or replaces the rest` : change;
      this.#reportReplaced(slot, { event, offset, text, isCopy, replacement: value }, wasRequiredBeforeFetch);
    } else if (required) {
      required.readAtMs = sentMs;
      this.wasReadBack = true;
      if (request.isolationLevel === 1 && this.knowsOutcomes) this.#compareOutcome(record, required, event);
    }
  }

  /**
   * Reports a record of the first batch that precedes the fetch offset, if it differs from the settled one.
   * Consumers skip it, so this is no violation, but it shows what the node has at that offset.
   */
  servedBeforeFetchOffset(record: ServedRecord, event: TimelineEvent): void {
    const { offset, value } = record;
    const slot = this.#slots.get(offset);
    const text = slot?.settled && changeOf(record, slot.required ?? slot.settled);
    if (text === undefined) return;
    this.#reportReplaced(this.#addSighting(offset, { value, event }), { event, offset, text }, false);
  }

  /**
   * Reports the absence of the first records in a range that a response lacks, if they were settled before
   * its request and not aborted. This is no violation yet, because a replica may lag. `fetchOffset` is given
   * if the response has later records.
   */
  lacks(
    { sentMs }: DecodedExchange,
    event: TimelineEvent,
    from: number,
    endOffset = Infinity,
    fetchOffset?: number,
  ): void {
    for (let at = 0; at < Math.min(endOffset - from, shownRows); at++) {
      const offset = from + at;
      const { settled: first, required } = this.#slots.get(offset) ?? {};
      // After a loss, the offset belongs to the record that was acknowledged next.
      const settled = required && required.value !== first?.value ? required : first;
      if (!settled || settled.event.atMs > sentMs || required?.transaction?.end?.isCommit === false) continue;
      this.#addSighting(offset, { value: undefined, event });
      this.#contradict(settled, {
        event,
        offset,
        text: `${event.text}: offset ${offset} is missing`,
        isAbsence: true,
        ...(fetchOffset !== undefined && { isSkipped: true, isAtFetchOffset: offset === fetchOffset }),
      });
    }
  }

  /** Returns the record that was last served at this offset, with its response. */
  servedAt(offset: number): Slot['served'] {
    return this.#slots.get(offset)?.served;
  }

  /**
   * Returns the first record in this range that was durably acknowledged outside a transaction before `ms`.
   */
  firstAcknowledged(from: number, endOffset: number, ms: number): RequiredRecord | undefined {
    for (let at = 0; at < Math.min(endOffset - from, this.#slots.size); at++) {
      const record = this.#slots.get(from + at)?.required;
      if (record && !record.transaction && record.event.atMs < ms) return record;
    }
    return undefined;
  }

  /** Returns when the first of these records was durably acknowledged, or `Infinity` if none was. */
  firstAcknowledgedMs(records: readonly ServedRecord[]): number {
    const first = records.find(({ offset, value }) => this.#slots.get(offset)?.required?.value === value);
    return first ? this.#slots.get(first.offset)!.required!.event.atMs : Infinity;
  }

  /** The durably acknowledged records that were not displaced or released, sorted by offset. */
  get acknowledgedRecords(): RequiredRecord[] {
    return [...this.#slots.values()]
      .flatMap(({ required }) => required ?? [])
      .sort((a, b) => a.offset - b.offset);
  }

  /**
   * Returns the acknowledged records that no deletion, retention, compaction or abort can have removed by
   * this time.
   */
  requiredAt(wallMs: number): RequiredRecord[] {
    const hasRetention = this.#removals.some(({ byRetention }) => byRetention);
    return this.acknowledgedRecords.filter((record) => {
      const { offset, timestamp, transaction } = record;
      const mayBeAborted = transaction && !(transaction.end?.isCommit && this.knowsOutcomes);
      const mayHaveExpired =
        offset < this.startOffset && (hasRetention || timestamp < wallMs - leastRetentionMs);
      if (offset < this.deletedBelow || mayBeAborted || mayHaveExpired) return false;
      return !this.#mayBeCompacted(record);
    });
  }

  /** The record with this short text as its value, if it was served since this time. */
  servedWith(text: string, sinceMs: number): ServedRecord | undefined {
    const value = valueText(new TextEncoder().encode(text));
    return [...this.#slots.values()].findLast(
      ({ served }) => served?.record.value === value && served.event.atMs > sinceMs,
    )?.served?.record;
  }

  /**
   * Whether the last stable offset is still at a record of this record's transaction, so that consumers with
   * read_committed wait for it.
   */
  isHeldBack({ transaction }: RequiredRecord): boolean {
    return (
      transaction !== undefined &&
      transaction === this.#slots.get(this.lastStableOffset ?? -1)?.required?.transaction
    );
  }

  /**
   * Stops requiring the expired records at the beginning of the log that were not served since `sinceMs`.
   * Retention may have removed them, whatever log start offset the leader states. The whole log must have
   * been read since then.
   */
  releaseExpired(sinceMs: number, wallMs: number): void {
    const agesMs = this.#removals.flatMap((each) => each.agesMs);
    const expiredBelow = wallMs - (agesMs.length > 0 ? Math.min(...agesMs) : defaultRetentionMs);
    for (const [, slot] of [...this.#slots].sort(([a], [b]) => a - b)) {
      const { timestamp = 0 } = slot.required ?? {};
      if ((slot.served?.event.atMs ?? 0) > sinceMs || timestamp < 0 || timestamp >= expiredBelow) return;
      slot.required = undefined;
    }
  }

  /**
   * Reports as a violation that the leader has served the log without these records, and marks them as
   * displaced.
   */
  missing(records: readonly RequiredRecord[], event: TimelineEvent): void {
    const [first, ...others] = records;
    if (first === undefined) return;
    const which = others.length === 0 ? 'is' : `and ${others.length} more are`;
    const text = `${event.text}: offset ${first.offset} ${which} missing`;
    this.displace(
      records,
      this.#contradict(first, { event, offset: first.offset, text, violates: 'missing' }),
    );
  }

  /**
   * Moves these records from the required ones to `displaced`, with the contradiction that shows their
   * absence.
   */
  displace(records: readonly RequiredRecord[], contradiction: Contradiction): void {
    for (const record of records) {
      this.#slots.get(record.offset)!.required = undefined;
      this.displaced.push({ record, contradiction });
    }
  }

  /**
   * Empties `displaced`. It counts each record as moved if it was served at another offset since `sinceMs`,
   * and otherwise reports it as lost, unless compaction may have removed it. The whole log must have been
   * read since then.
   */
  findDisplaced(sinceMs: number): void {
    const unclaimed = new Map<string, number>();
    for (const { served, required } of this.#slots.values())
      if (served && served.event.atMs > sinceMs && served.record.value !== required?.value)
        unclaimed.set(served.record.value, (unclaimed.get(served.record.value) ?? 0) + 1);

    for (const { record, contradiction } of this.displaced.splice(0)) {
      const copies = unclaimed.get(record.value) ?? 0;
      unclaimed.set(record.value, copies - 1);
      if (copies <= 0 && this.#mayBeCompacted(record)) continue;
      this[copies > 0 ? 'moved' : 'lost']++;
      if (copies <= 0 && !contradiction.isLoss) this.#report(Object.assign(contradiction, { isLoss: true }));
    }
  }

  /**
   * Whether a record that no read has looked for yet is overwritten: Fetch has served, or another node has
   * acknowledged, another one in its place. It was served nowhere else, and earlier offsets were right.
   */
  get hasOverwritten(): boolean {
    const isOverwritten = ({ record, contradiction }: Displaced): boolean => {
      const { served } = this.#slots.get(record.offset) ?? {};
      // A value that no producer has sent may be this record with changed bytes.
      const isConfirmed = served
        ? this.sent.hasValue(served.record.value)
        : contradiction.event.node !== record.event.node;
      const copies = this.#copies.get(record.value) ?? [];
      const isElsewhere = copies.some((slot) => slot.served?.record.value === record.value);
      return isConfirmed && !isElsewhere && !this.#mayBeCompacted(record);
    };
    return this.wasReadBack && this.displaced.some(isOverwritten);
  }

  /**
   * Requires from now on the records that the partition has served, and counts the other required ones as
   * `unserved`. Records served since `sinceMs` need no acknowledgement. It empties `displaced`, and resets
   * `lost` and `moved`.
   */
  requireServed(sinceMs: number, wallMs: number): void {
    const before = this.requiredAt(wallMs);
    for (const slot of this.#slots.values()) {
      const { served, required } = slot;
      const isKept = required ? !this.isHeldBack(required) : !served?.record.isTransactional;
      const isFresh = served !== undefined && served.event.atMs >= sinceMs;
      if (!isKept || (!isFresh && required?.readAtMs === undefined)) slot.required = undefined;
      else if (isFresh)
        slot.required = {
          event: served.event,
          sentMs: sinceMs,
          readAtMs: sinceMs,
          ...required,
          ...served.record,
        };
    }

    const dropped = before.filter(({ offset }) => !this.#slots.get(offset)!.required);
    this.unserved = this.lost + this.displaced.splice(0).length + dropped.length;
    [this.lost, this.moved] = [0, 0];
  }

  /**
   * Returns the table of the values seen at the offsets around the contradiction, or else at the last
   * offsets.
   */
  comparison(contradiction: Contradiction | undefined): Comparison {
    const all = [...this.#slots].sort(([a], [b]) => a - b);
    const at = all.findIndex(([offset]) => offset === contradiction?.offset);
    const shown = all.slice(at < 0 ? -shownRows : Math.max(0, at - rowsBefore)).slice(0, shownRows);
    const judged = (offset: number, { sightings, settled }: Slot): Sighting[] =>
      sightings.map((each) => {
        const isDisputed = offset === contradiction?.offset && each.event === contradiction.event;
        return { ...each, isWrong: isDisputed || (settled !== undefined && each.value !== settled.value) };
      });
    return { heading: 'offset', rows: shown.map(([offset, slot]) => [`${offset}`, judged(offset, slot)]) };
  }

  #mayBeCompacted({ key, value, offset, sentMs }: RequiredRecord): boolean {
    if (!this.#removals.some(({ byCompaction }) => byCompaction)) return false;
    const isSuperseded =
      this.sent.hasKeyAfter(key, sentMs) || (this.#lastOffsetOfKey.get(key) ?? Infinity) > offset;
    return isSuperseded || key === 'null' || value === 'null';
  }

  /** Remembers the highest offset of the record's key. */
  #noteKey({ key, offset }: ShortRecord): void {
    this.#lastOffsetOfKey.set(key, Math.max(offset, this.#lastOffsetOfKey.get(key) ?? 0));
  }

  /**
   * Counts a served copy of a value. Reports, and returns, whether the log has more copies than were sent.
   */
  #countCopy(slot: Slot, record: ServedRecord, event: TimelineEvent): boolean {
    const { offset, value } = record;
    this.#noteKey(record);
    const copies = this.#copies.getOrInsert(value, []);
    const most = this.sent.mostCopiesOf(value, !this.mayHaveGaps);
    if (slot.served === undefined || !copies.includes(slot)) copies.push(slot);
    if (copies.length <= most) return false;

    // Where the log has changed, only the same response shows that the earlier copy is still there.
    const hasChanged = slot.served !== undefined || slot.settled!.value !== value;
    const present = copies
      .values()
      // A record that has only moved to another offset is no copy.
      .flatMap(({ served }) => (served?.record.value === value ? [served] : []))
      .filter((other) => !hasChanged || other.event === event)
      .take(Math.max(1, most))
      .toArray();
    if (present.length < most) return false;

    const text = `serves ${value} of offset ${present[0]!.record.offset} again, at offset ${offset}`;
    this.#contradict(copies[0]!.settled!, { event, offset, text, violates: 'repeated' });
    return true;
  }

  /**
   * Reports a violation if a committed record is served as aborted, or an aborted or open one as committed.
   */
  #compareOutcome(
    { offset, value, isAborted }: ServedRecord,
    required: RequiredRecord,
    event: TimelineEvent,
  ): void {
    const { end, mayBeCommitted = true } = required.transaction ?? {};
    if (end ? end.isCommit !== isAborted : mayBeCommitted || isAborted) return;
    const text = `serves ${value} at offset ${offset} as ${isAborted ? 'aborted' : 'committed'}`;
    this.#contradict({ value, event: (end ?? required).event }, { event, offset, text, violates: 'outcome' });
  }

  /**
   * Reports that an offset has another value. With `counts`, a required record there is displaced, which is a
   * violation.
   */
  #reportReplaced(slot: Slot, found: Mismatch, counts: boolean): void {
    if (!counts || slot.required === undefined)
      return void this.#contradict(slot.required ?? slot.settled!, found);
    this.displace([slot.required], this.#contradict(slot.required, { ...found, violates: 'replaced' }));
  }

  /** Reports and returns the contradiction between an earlier sighting and what was found now. */
  #contradict({ value, event: earlier }: Sighting, found: Mismatch): Contradiction {
    if (!found.isAbsence && this.#disputed.length < shownRows) this.#disputed.push(found.offset);
    const contradiction = { ...found, earlier, value, about: 'data' };
    this.#report(contradiction);
    return contradiction;
  }

  /**
   * Adds a sighting to the slot of an offset unless it is known, and returns that slot, creating it if
   * needed. A full log first forgets its oldest offsets.
   */
  #addSighting(offset: number, sighting: Sighting): Slot {
    if (this.#slots.size > this.#mostOffsets) this.#dropOldOffsets();
    const slot = this.#slots.get(offset) ?? { sightings: [] };
    const { node, kind } = sighting.event;
    const isKnown = ({ value, event }: Sighting): boolean =>
      value === sighting.value && event.node === node && (value === undefined || event.kind === kind);
    if (slot.sightings.length < shownRows && !slot.sightings.some(isKnown)) slot.sightings.push(sighting);
    this.#slots.set(offset, slot);
    return slot;
  }

  /**
   * Forgets the oldest quarter of the offsets, except those near a contradiction, to bound the memory. It
   * also forgets all copies and keys, and clears `isWhole`.
   */
  #dropOldOffsets(): void {
    this.isWhole = false;
    this.#copies.clear();
    this.#lastOffsetOfKey.clear();
    for (const offset of [...this.#slots.keys()].slice(0, this.#mostOffsets / 4))
      if (this.#disputed.every((each) => Math.abs(each - offset) > shownRows)) this.#slots.delete(offset);
  }
}

type Mismatch = Omit<Contradiction, 'earlier' | 'value' | 'about'> & {
  readonly offset: number;
};

/** How a served record differs from the earlier one at its offset. */
function changeOf(
  { offset, key, value }: ServedRecord,
  earlier: Sighting & { key?: string },
): string | undefined {
  if (value !== earlier.value) return `serves ${value} at offset ${offset}, not ${earlier.value}`;
  if (key !== (earlier.key ?? key)) return `serves the key ${key} at offset ${offset}, not ${earlier.key}`;
  return undefined;
}
