/**
 * What one partition has promised: the batches that were acknowledged or below a high watermark, and the
 * records that each producer has in it.
 *
 * Shape   batches are known by their offset and their CRC, since followers keep them as they are. Records are
 *         texts `producer:number`; the numbers of a producer rise.
 * Units   offsets count records; ends are exclusive.
 * Errors  `Violation`.
 */
import type { Compression } from '../../core/ports/codecs.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import {
  baseOffset,
  exactProducerId,
  isControlBatch,
  isTransactional,
  nextOffset,
  partitionLeaderEpoch,
  sizeInBytes,
  storedCrc,
} from '../../core/records/batch-header.ts';
import { readRecords } from '../../core/records/read-batch.ts';
import { readMarker } from '../../storage/markers/marker.ts';
import { Violation } from '../violation.ts';

export interface Batch {
  readonly baseOffset: number;
  readonly endOffset: number;
  readonly epoch: number;
  readonly crc: number;
}

/** The batch that begins at a position of some bytes. */
export const batchAt = (bytes: Uint8Array, position: number): Batch => ({
  baseOffset: baseOffset(bytes, position),
  endOffset: nextOffset(bytes, position),
  epoch: partitionLeaderEpoch(bytes, position),
  crc: storedCrc(bytes, position),
});

interface Promised {
  readonly crc: number;
  readonly why: string;
}

/** A batch of a transaction: records, or its marker. */
interface Transactional {
  readonly producerId: Int64;
  readonly marker: { readonly committed: boolean } | undefined;
}

export interface Aborted {
  readonly producerId: Int64;
  /** The offset of its last batch with records. */
  readonly recordOffset: number;
  readonly markerOffset: number;
}

const text = new TextDecoder();

export class PartitionHistory {
  readonly name: string;
  readonly #compression: Compression;
  readonly #promised = new Map<number, Promised>();
  /** Offset → leader epoch → CRC: one leader writes one batch there. */
  readonly #written = new Map<number, Map<number, number>>();
  /** The texts of a batch, until it is committed. */
  readonly #texts = new Map<number, readonly string[]>();
  readonly #lastNumber = new Map<string, { readonly number: number; readonly offset: number }>();
  /** By CRC. */
  readonly #transactional = new Map<number, Transactional>();
  /** Producer → the last batch of its open transaction. */
  readonly #open = new Map<Int64, number>();
  /** The transactions whose abort is committed, in the order of their markers. */
  readonly aborted: Aborted[] = [];
  /** Below it a record was on enough replicas. */
  committedEnd = 0;
  /** Records below may have been deleted. */
  deletableEnd = 0;
  /** Exactly once and in order holds for these; others may come late, but not twice. */
  readonly #isOrdered: (producer: string) => boolean;

  constructor(name: string, compression: Compression, isOrdered: (producer: string) => boolean) {
    this.name = name;
    this.#compression = compression;
    this.#isOrdered = isOrdered;
  }

  /** A replica has a batch, committed or not. */
  written(bytes: Uint8Array, position: number, where: string): Batch {
    const batch = batchAt(bytes, position);
    const { baseOffset: at, epoch, crc } = batch;
    const epochs = this.#written.get(at) ?? new Map<number, number>();
    this.#written.set(at, epochs);
    const known = epochs.get(epoch);
    if (known !== undefined && known !== crc)
      throw new Violation(
        `${where}: two batches of ${this.name} at offset ${at} have the leader epoch ${epoch}`,
      );
    if (known === undefined) {
      epochs.set(epoch, crc);
      const whole = bytes.subarray(position, position + sizeInBytes(bytes, position));
      if (isTransactional(whole, 0)) {
        const marker = isControlBatch(whole, 0) ? readMarker(whole) : undefined;
        this.#transactional.set(crc, { producerId: exactProducerId(whole, 0), marker });
      }
      const { records } = readRecords(whole, 0, whole.length, this.#compression);
      this.#texts.set(
        crc,
        records.map(({ value }) => text.decode(value ?? undefined)),
      );
    }
    return batch;
  }

  /** The batch must stay where it is. */
  promised({ baseOffset: at, endOffset, crc }: Batch, why: string): void {
    const known = this.#promised.get(at);
    if (known === undefined) this.#promised.set(at, { crc, why });
    else if (known.crc !== crc)
      throw new Violation(
        `${this.name} has another batch at offset ${at}: it ${why}, and the first one ${known.why}`,
      );
    if (at < this.committedEnd) return;
    // Their markers may be among the batches that no check has seen.
    if (at > this.committedEnd) this.#open.clear();
    this.committedEnd = endOffset;
    const transactional = this.#transactional.get(crc);
    if (transactional !== undefined) this.#noteTransaction(transactional, at);
    for (const [delta, record] of (this.#texts.get(crc) ?? []).entries()) this.#once(record, at + delta);
  }

  /** A producer heard that its batch is at an offset. */
  acknowledged(at: number, crc: number): void {
    const known = this.#promised.get(at);
    const why = 'was acknowledged';
    if (known === undefined && at >= this.deletableEnd) this.#promised.set(at, { crc, why });
    else if (known !== undefined && known.crc !== crc)
      throw new Violation(
        `${this.name} has another batch at offset ${at}: it ${why}, and the first one ${known.why}`,
      );
  }

  /** DeleteRecords was asked for, and may be carried out at any time. */
  deletes(endOffset: number): void {
    this.deletableEnd = Math.max(this.deletableEnd, endOffset);
    for (const offsets of [this.#promised, this.#written])
      for (const at of offsets.keys()) if (at < this.deletableEnd) offsets.delete(at);
  }

  /** Everything that was promised is in this log. */
  checkComplete(batches: ReadonlyMap<number, number>, logStartOffset: number): void {
    for (const [at, { crc, why }] of this.#promised) {
      if (at >= Math.max(logStartOffset, this.deletableEnd) && batches.get(at) !== crc)
        throw new Violation(`the batch at offset ${at} of ${this.name} ${why} and is lost`);
    }
  }

  #noteTransaction({ producerId, marker }: Transactional, at: number): void {
    const recordOffset = this.#open.get(producerId);
    if (marker === undefined) this.#open.set(producerId, at);
    else this.#open.delete(producerId);
    if (marker?.committed === false && recordOffset !== undefined)
      this.aborted.push({ producerId, recordOffset, markerOffset: at });
  }

  #once(record: string, at: number): void {
    const [producer = '', digits = ''] = record.split(':');
    const number = Number.parseInt(digits, 10);
    const key = this.#isOrdered(producer) ? producer : record;
    const last = this.#lastNumber.get(key);
    // A retry may come after DeleteRecords has removed the record, and with it what a new replica knows of
    // the producer.
    if (last !== undefined && number <= last.number && last.offset >= this.deletableEnd)
      throw new Violation(
        `${this.name} has record ${record} at offset ${at}, after number ${last.number} at offset ${last.offset}`,
      );
    this.#lastNumber.set(key, { number, offset: at });
  }
}
