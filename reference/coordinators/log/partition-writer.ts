/**
 * Appends the records of a coordinator to one partition and waits for its replicas.
 *
 *     writer.write(() => [{ key, value }], now, (errorCode, later) => …);   // called once, at once where no replica is waited for
 *
 * Shape   the records of one call are one batch, so that all of them are there after a crash or none.
 * Units   timeouts are milliseconds; offsets count records.
 * Errors  codes for the client, as `WRITE_ERRORS` has them; −1 for records that no batch of the topic can hold.
 * Source  kafka@1eb7644:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/GroupCoordinatorService.java#handleOperationException
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { type LeaderEpoch, later, type Offset, offset } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import { TextTooLong } from '../../core/protocol/text-too-long.ts';
import { type BatchPorts, buildBatch } from '../../core/records/build-batch.ts';
import type { Partition } from '../../partitions/replication/partition.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { isLogError } from '../../storage/log/log-results.ts';
import { type Replay, replayFrom } from './stored-batches.ts';

export interface CoordinatorRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

/** Called with 0 and the offset of the first record when all in-sync replicas have them, or with the code for the client. */
export type Written = (errorCode: number, now: Now, firstOffset: number) => void;

const NO_OFFSET = -1;

export interface WriteOptions {
  /** The records count when the transaction of this producer is committed. */
  readonly transaction?: { readonly producerId: Int64; readonly producerEpoch: number };
  /** Called at once when they are in the log: later requests, and the end of a transaction, do not wait for the replicas. */
  readonly appended?: (firstOffset: number) => void;
}

export interface WriterOptions {
  readonly partition: Partition;
  readonly replicas: ReplicaManager;
  readonly ports: BatchPorts;
  readonly config: () => BrokerConfig;
}

/** What the log answers → what the client is told. */
const WRITE_ERRORS: ReadonlyMap<number, number> = new Map([
  [errorCodes.UNKNOWN_TOPIC_OR_PARTITION, errorCodes.COORDINATOR_NOT_AVAILABLE],
  [errorCodes.NOT_ENOUGH_REPLICAS, errorCodes.COORDINATOR_NOT_AVAILABLE],
  [errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND, errorCodes.COORDINATOR_NOT_AVAILABLE],
  [errorCodes.REQUEST_TIMED_OUT, errorCodes.COORDINATOR_NOT_AVAILABLE],
  [errorCodes.NOT_LEADER_OR_FOLLOWER, errorCodes.NOT_COORDINATOR],
  [errorCodes.KAFKA_STORAGE_ERROR, errorCodes.NOT_COORDINATOR],
  [errorCodes.RECORD_LIST_TOO_LARGE, errorCodes.UNKNOWN_SERVER_ERROR],
]);

/** A record's own fields around key and value, at most. */
const RECORD_OVERHEAD_BYTES = 32;

export class PartitionWriter {
  /** Everything below was replayed or written here. */
  end: Offset;
  readonly #options: WriterOptions;

  constructor(options: WriterOptions) {
    this.#options = options;
    this.end = options.partition.log.logStartOffset;
  }

  /** The epoch in which this node coordinates the partition. */
  get leaderEpoch(): LeaderEpoch {
    return this.#options.partition.leaderEpoch;
  }

  /** Whether the producer has a transaction open in this partition, in this epoch. */
  hasOpenTransaction(producerId: Int64, epoch: number): boolean {
    return this.#options.partition.log.hasOpenTransaction(producerId, epoch);
  }

  /** Writes the records as one batch. They are made here, because a text of a client may be too long for a record. */
  write(
    make: () => readonly CoordinatorRecord[],
    now: Now,
    written: Written,
    { transaction, appended }: WriteOptions = {},
  ): void {
    const { partition, replicas } = this.#options;
    // The transaction may have been aborted since its coordinator was asked.
    if (transaction && partition.log.isFenced(transaction.producerId, transaction.producerEpoch)) {
      written(errorCodes.INVALID_PRODUCER_EPOCH, now, NO_OFFSET);
      return;
    }
    const batch = this.#batch(make, now, transaction);
    if (batch === undefined) {
      written(errorCodes.UNKNOWN_SERVER_ERROR, now, NO_OFFSET);
      return;
    }
    const info = partition.appendRecords(batch, now);
    if (isLogError(info)) {
      written(responseError(info.error), now, NO_OFFSET);
      return;
    }
    const end = offset(info.lastOffset + 1);
    if (this.end === info.firstOffset) this.end = end; // Else a marker stands between, and is still to be read.
    appended?.(info.firstOffset);
    this.#awaitReplicas(end, now, (errorCode, then) => written(errorCode, then, info.firstOffset));
    replicas.wake(partition.key, now);
  }

  /** Calls back when all that was replayed or written here is committed: a new leader may have replayed records that are still lost. */
  whenCommitted(now: Now, committed: (errorCode: number, now: Now) => void): void {
    if (this.#options.partition.highWatermark >= this.end) committed(errorCodes.NONE, now);
    else this.#awaitReplicas(this.end, now, committed);
  }

  #awaitReplicas(end: Offset, now: Now, done: (errorCode: number, now: Now) => void): void {
    const { partition, replicas, config } = this.#options;
    const operation = {
      deadline: later(now.monotonicMs, config().number('offsets.commit.timeout.ms')),
      canComplete: () => partition.replicated(end) !== undefined,
      complete: (then: Now) => {
        const result = partition.replicated(end) ?? errorCodes.REQUEST_TIMED_OUT; // GUA-031
        done(responseError(result), then);
      },
    };
    replicas.produces.tryCompleteElseWatch(operation, [partition.key], now);
  }

  /** Deletes what the keys name, in as many batches as that takes. */
  delete(keys: readonly Uint8Array[], now: Now, written: Written): void {
    const chunks = this.#chunks(keys);
    let left = chunks.length;
    let firstError = 0;
    if (left === 0) written(errorCodes.NONE, now, NO_OFFSET);
    for (const chunk of chunks) {
      const records = chunk.map((key) => ({ key, value: null }));
      this.write(
        () => records,
        now,
        (errorCode, then) => {
          firstError ||= errorCode;
          left -= 1;
          if (left === 0) written(firstError, then, NO_OFFSET);
        },
      );
    }
  }

  /** Transaction markers are appended by another API: whatever was written since is read before a request is served. */
  readMarkers(replay: Replay): void {
    const { partition, ports } = this.#options;
    const onlyMarkers: Replay = {
      record: () => undefined,
      transactionEnded: (producerId, committed) => replay.transactionEnded(producerId, committed),
    };
    while (this.end < partition.log.logEndOffset) {
      const next = replayFrom(partition.log, this.end, ports.compression, onlyMarkers);
      if (next === undefined) return;
      this.end = next;
    }
  }

  /** `undefined` when there can be no such batch. */
  #batch(
    make: () => readonly CoordinatorRecord[],
    now: Now,
    transaction: WriteOptions['transaction'],
  ): Uint8Array | undefined {
    const { partition, ports } = this.#options;
    try {
      const records = make().map((record) => ({ ...record, timestamp: now.wallMs }));
      const draft = transaction && { ...transaction, baseSequence: 0, transactional: true };
      const batch = buildBatch({ records, ...draft }, ports);
      return batch.length > partition.log.config.maxMessageBytes ? undefined : batch;
    } catch (error) {
      if (error instanceof TextTooLong) return undefined;
      throw error;
    }
  }

  #chunks(keys: readonly Uint8Array[]): Uint8Array[][] {
    const limit = this.#options.partition.log.config.maxMessageBytes / 2;
    const chunks: Uint8Array[][] = [];
    let size = Number.POSITIVE_INFINITY;
    for (const key of keys) {
      size += key.length + RECORD_OVERHEAD_BYTES;
      if (size > limit) {
        chunks.push([]);
        size = key.length + RECORD_OVERHEAD_BYTES;
      }
      chunks.at(-1)!.push(key);
    }
    return chunks;
  }
}

const responseError = (error: number): number => WRITE_ERRORS.get(error) ?? error;
