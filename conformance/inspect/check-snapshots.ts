/**
 * Checks producer snapshots: their format, and their content against the log.
 *
 * Shape   when the pass over the log reaches the offset of a snapshot, the snapshot is compared with the
 *         producer table.
 * Units   a snapshot has the state before its offset: a header of 10 bytes, and entries of 46 bytes.
 * Source  kafka@1eb7644:storage/…/internals/log/ProducerStateManager.java#readSnapshot.
 */
import { limits } from '../driver/limits.ts';
import { crc32c } from '../wire/crc32c.ts';
import type { LogVisitor, Segment } from './log-visitor.ts';
import { type ProducerField, wrongProducerFields } from './ordinary-states.ts';
import type { Partition } from './partition.ts';
import type { ProducerState, ProducerTable } from './producers.ts';
import { addRepairable } from './repairable.ts';
import { ruleOf } from './rules.ts';
import type { ScannedBatch } from './segment-scan.ts';
import { readSmall } from './source.ts';

export const snapshotHeadBytes = 10;
export const snapshotEntryBytes = 46;

/** A producer in a snapshot. */
export interface SnapshotEntry extends ProducerState {
  readonly producerId: bigint;
}

/** The content of a snapshot file; `flaw` is the reason why a broker would discard it. */
export interface Snapshot {
  readonly version: number;
  readonly crc: number;
  readonly entries: readonly SnapshotEntry[];
  readonly flaw?: { readonly message: string; readonly start: number; readonly end: number };
}

/** Reads a snapshot as Kafka does: version, length, then checksum. */
export function readSnapshot(bytes: Uint8Array): Snapshot {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const flawed = (message: string, start: number, end: number): Snapshot => ({
    version: -1,
    crc: 0,
    entries: [],
    flaw: { message, start, end },
  });
  if (bytes.length < snapshotHeadBytes)
    return flawed(`${bytes.length} bytes are too few for a header`, 0, bytes.length);
  const [version, crc, count] = [view.getInt16(0), view.getUint32(2), view.getInt32(6)];
  if (version !== 1) return flawed(`version ${version} is unknown`, 0, 2);
  const room = Math.floor((bytes.length - snapshotHeadBytes) / snapshotEntryBytes);
  if (count < 0 || count > room)
    return flawed(`${count} entries are announced, there is room for ${room}`, 6, 10);
  const entries = Array.from({ length: count }, (_, at) =>
    entryAt(view, snapshotHeadBytes + at * snapshotEntryBytes),
  );
  const end = snapshotHeadBytes + count * snapshotEntryBytes;
  if (crc32c(bytes.subarray(6)) !== crc)
    return { version, crc, entries, flaw: { message: 'the checksum is wrong', start: 0, end: bytes.length } };
  if (end < bytes.length)
    return {
      version,
      crc,
      entries,
      flaw: { message: `${bytes.length - end} bytes follow the last entry`, start: end, end: bytes.length },
    };
  return { version, crc, entries };
}

/** Reads a snapshot file. For one beyond the limit it adds a finding, and returns `undefined`. */
export function readSnapshotFile({ tree, findings }: Partition, file: string): Snapshot | undefined {
  const bytes = readSmall(tree, file, snapshotHeadBytes + limits.snapshotEntries.most * snapshotEntryBytes);
  if (bytes === undefined) findings.addLimit('RCV-014', file, 'snapshotEntries');
  return bytes && readSnapshot(bytes);
}

function entryAt(view: DataView, at: number): SnapshotEntry {
  return {
    producerId: view.getBigInt64(at),
    epoch: view.getInt16(at + 8),
    lastSequence: view.getInt32(at + 10),
    lastOffset: view.getBigInt64(at + 14),
    offsetDelta: view.getInt32(at + 22),
    timestamp: view.getBigInt64(at + 26),
    coordinatorEpoch: view.getInt32(at + 34),
    firstOffsetOfTransaction: view.getBigInt64(at + 38),
  };
}

export class SnapshotCheck implements LogVisitor {
  readonly #partition: Partition;
  readonly #producers: ProducerTable;
  /** The snapshots whose offsets the scan has not reached, oldest first. */
  readonly #waiting: { readonly offset: bigint; readonly file: string; readonly name: string }[];
  #end: bigint | undefined;
  /** Whether the log has had every offset from 0 on, so that the scan knows all producers. */
  #isComplete = true;
  #next: bigint | undefined;

  constructor(
    partition: Partition,
    producers: ProducerTable,
    snapshots: readonly { readonly offset: bigint; readonly file: string; readonly name: string }[],
  ) {
    this.#partition = partition;
    this.#producers = producers;
    this.#waiting = [...snapshots].sort((one, other) => (one.offset < other.offset ? -1 : 1));
  }

  segment(segment: Segment): void {
    const cut = this.#partition.logStart?.offset ?? 0n;
    if (segment.base > (this.#next ?? 0n) || cut > segment.base) this.#isComplete = false;
    this.#next ??= segment.base;
    this.#release(segment.base);
    this.#end = segment.end;
  }

  /** Runs before the producer table gets the batch, because this visitor comes first. */
  batch({ batch }: ScannedBatch): void {
    if (this.#next !== undefined && batch.baseOffset > this.#next) this.#isComplete = false;
    this.#release(batch.baseOffset);
    this.#next = batch.baseOffset + BigInt(batch.lastOffsetDelta) + 1n;
  }

  /** Checks the waiting snapshots up to this offset. */
  #release(upTo: bigint): void {
    while (this.#waiting[0] !== undefined && this.#waiting[0].offset <= upTo)
      this.#judge(this.#waiting.shift()!);
  }

  logEnd(end: bigint): void {
    this.#release(end);
    for (const { file, offset } of this.#waiting) {
      const message = `The snapshot is for offset ${offset}, the log ends at ${end}: the next start removes it`;
      this.#partition.findings.add(
        'RCV-005',
        this.#partition.stop === 'clean' ? 'warning' : 'note',
        file,
        message,
      );
    }
  }

  #judge({ offset, file, name }: { offset: bigint; file: string; name: string }): void {
    const snapshot = readSnapshotFile(this.#partition, name);
    if (snapshot === undefined) return;
    const place = { file, ...(this.#end !== undefined && { segmentEnd: this.#end }) };
    const { flaw } = snapshot;
    if (flaw) {
      const message = `A broker discards the snapshot: ${flaw.message}`;
      addRepairable(this.#partition, 'RCV-014', place, message, { start: flaw.start, end: flaw.end });
      return;
    }
    if (this.#producers.isFull) return;
    for (const [at, entry] of snapshot.entries.entries()) {
      const start = snapshotHeadBytes + at * snapshotEntryBytes;
      for (const { what, from, to, expected, actual } of this.#differences(entry, offset)) {
        const isOfTransactions = what === 'coordinator epoch' || what === 'open transaction';
        const id = isOfTransactions ? ruleOf.snapshotOfTransactions : 'IDM-007';
        const message = `Producer ${entry.producerId}: its ${what} differs from the log before ${offset}`;
        const span = { start: start + from, end: start + to };
        addRepairable(this.#partition, id, place, message, span, { expected, actual });
      }
    }
  }

  #differences(entry: SnapshotEntry, offset: bigint): Difference[] {
    const found: Difference[] = [];
    const state = this.#producers.states.get(entry.producerId);
    for (const field of ['lastOffset', 'firstOffsetOfTransaction'] as const)
      if (entry[field] >= offset)
        found.push({ ...layout[field], expected: `less than ${offset}`, actual: entry[field] });
    if (state === undefined) {
      const id = { what: 'id', from: 0, to: 8, expected: 'a producer of the log', actual: entry.producerId };
      return this.#isComplete ? [...found, id] : found;
    }
    const wrong = wrongProducerFields(entry, state, this.#isComplete);
    return [
      ...found,
      ...wrong.map((field) => ({ ...layout[field], expected: state[field], actual: entry[field] })),
    ];
  }
}

interface Difference {
  readonly what: string;
  /** The byte range in the entry. */
  readonly from: number;
  readonly to: number;
  readonly expected: string | bigint | number;
  readonly actual: bigint | number;
}

/** Names and positions of the fields of an entry. */
const layout: Readonly<Record<ProducerField, Pick<Difference, 'what' | 'from' | 'to'>>> = {
  epoch: { what: 'epoch', from: 8, to: 10 },
  lastSequence: { what: 'last sequence', from: 10, to: 14 },
  lastOffset: { what: 'last offset', from: 14, to: 22 },
  offsetDelta: { what: 'offset delta', from: 22, to: 26 },
  timestamp: { what: 'timestamp', from: 26, to: 34 },
  coordinatorEpoch: { what: 'coordinator epoch', from: 34, to: 38 },
  firstOffsetOfTransaction: { what: 'open transaction', from: 38, to: 46 },
};
