/**
 * The metadata log of fake voters: a copy of the real one, which the case can continue, cut,
 * and replace by a snapshot.
 *
 * Units   offsets count records, ends are exclusive.
 */
import { readStored } from '../../inspect/stored-records.ts';
import { lastOffset, type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import { buildBatch, type RecordSpec } from '../../wire/build-batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { encodeMessage } from '../../wire/codec.ts';
import { encodeStored } from '../../wire/stored.ts';
import type { Tree } from '../../wire/tree.ts';
import { metadataTopic } from '../cluster/controllers.ts';

export type EpochEnd = { readonly epoch: number; readonly endOffset: bigint };

export interface LoggedRecord {
  /** The message, or the type of a control record. */
  readonly name: string;
  readonly version: number | undefined;
  readonly fields: Tree;
  readonly spec: RecordSpec;
}

const [headerType, footerType] = [3, 4];
const onlyInLogs = /^(NoOp|BeginTransaction|EndTransaction)Record$|^[A-Z_]+$/;

/** Encodes a metadata record of this type in version 0. */
export const metadataRecord = (name: string, fields: Tree): RecordSpec => ({
  value: encodeStored(name, 0, fields),
});

/** Encodes a ConfigRecord that sets one value. */
export const configRecord = (
  resourceType: number,
  resourceName: string,
  name: string,
  value: string,
): RecordSpec => metadataRecord('ConfigRecord', { resourceType, resourceName, name, value });

/** Encodes a control record of the metadata log. */
const controlRecord = (type: number, name: string, fields: Tree): RecordSpec => ({
  key: Uint8Array.of(0, 0, 0, type),
  value: encodeMessage(name, 0, { version: 0, ...fields }),
});

/** The offset after the last record of a batch. */
const endOf = (batch: ParsedBatch): bigint => lastOffset(batch) + 1n;

export class FakeMetadataLog {
  batches: readonly ParsedBatch[] = [];
  /** The snapshot, if there is one. The log begins at its end offset. */
  snapshot: { readonly id: EpochEnd; readonly bytes: Uint8Array } | undefined;
  #timestamp = 0n;

  /** The last epoch and the end offset of the log. */
  get end(): EpochEnd {
    return this.endOfEpoch(Number.POSITIVE_INFINITY);
  }

  /** All records of the log, decoded. */
  get records(): readonly LoggedRecord[] {
    return this.batches.flatMap((batch) =>
      batch.records.map((record) => {
        const { name = '', value } = readStored(metadataTopic, batch, record) ?? {};
        return {
          name,
          version: value?.version,
          fields: value?.value ?? {},
          spec: { key: record.key, value: record.value },
        };
      }),
    );
  }

  /** Returns the last epoch that is not above this one, with its end offset. */
  endOfEpoch(epoch: number): EpochEnd {
    const last = this.batches.findLast(({ partitionLeaderEpoch }) => partitionLeaderEpoch <= epoch);
    if (last === undefined) return this.snapshot?.id ?? { epoch: 0, endOffset: 0n };
    return { epoch: last.partitionLeaderEpoch, endOffset: endOf(last) };
  }

  /** The epoch of the record before the offset. */
  epochBefore(offset: bigint): number {
    return this.batches.findLast(({ baseOffset }) => baseOffset < offset)?.partitionLeaderEpoch ?? 0;
  }

  /** The bytes of the batches from the one with this offset on. */
  bytesFrom(offset: bigint): Uint8Array {
    return joinBytes(this.batches.filter((batch) => endOf(batch) > offset).map(({ bytes }) => bytes));
  }

  /** Keeps those batches of a Fetch response that continue the log. */
  copy(bytes: Uint8Array): void {
    for (const batch of parseBatches(bytes, { tolerant: true })) {
      if (batch.baseOffset !== this.end.endOffset) continue;
      this.batches = [...this.batches, batch];
      this.#timestamp = batch.maxTimestamp;
    }
  }

  /** Appends one record in this epoch, by default a NoOpRecord. */
  append(epoch: number, record = metadataRecord('NoOpRecord', {})): void {
    this.copy(this.#batch([record], { epoch, endOffset: this.end.endOffset }));
  }

  truncate(endOffset: bigint): void {
    this.batches = this.batches.filter(({ baseOffset }) => baseOffset < endOffset);
  }

  /** Replaces the log by a snapshot of some of its records and further ones. */
  replaceBySnapshot(
    id: EpochEnd,
    isKept: (record: LoggedRecord) => boolean,
    further: readonly RecordSpec[],
  ): void {
    const { records } = this;
    const ofQuorum = ['KRAFT_VERSION', 'KRAFT_VOTERS'].flatMap(
      (type) => records.findLast(({ name }) => name === type)?.spec ?? [],
    );
    const header = controlRecord(headerType, 'SnapshotHeaderRecord', {
      lastContainedLogTimestamp: this.#timestamp,
    });
    const state = records.filter((record) => !onlyInLogs.test(record.name) && isKept(record));
    const parts = [
      [header, ...ofQuorum],
      [...state.map(({ spec }) => spec), ...further],
      [controlRecord(footerType, 'SnapshotFooterRecord', {})],
    ];
    const batches = parts.map((part, at) =>
      this.#batch(part, { epoch: id.epoch, endOffset: BigInt(parts.slice(0, at).flat().length) }),
    );
    this.snapshot = { id, bytes: joinBytes(batches) };
    this.batches = [];
  }

  /** Builds the batch that follows `after`. It is a control batch if its first record has a key. */
  #batch(records: readonly RecordSpec[], after: EpochEnd): Uint8Array {
    return buildBatch({
      records: records.map((record) => ({ ...record, timestamp: this.#timestamp })),
      control: Boolean(records[0]?.key),
      baseOffset: after.endOffset,
      partitionLeaderEpoch: after.epoch,
    });
  }
}
