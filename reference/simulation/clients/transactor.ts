/**
 * A producer whose transactions write one record to each partition of the lasting topic, and then looks
 * whether all of them got the same marker.
 *
 * Shape   one transaction after the other; one of three is aborted. The coordinator may have aborted it
 *         before, after its timeout.
 * Units   virtual milliseconds.
 * Errors  `Violation` if a partition has another result than the coordinator has told, or if the coordinator
 *         has forgotten the transaction. `unfinished` names a marker that is still missing.
 */
import { errorCodes, errorName } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import { exactProducerId, isControlBatch, nextOffset, sizeInBytes } from '../../core/records/batch-header.ts';
import { buildBatch } from '../../core/records/build-batch.ts';
import { readMarker } from '../../storage/markers/marker.ts';
import { Violation } from '../violation.ts';
import { Client, type KnownPartition, LASTING_TOPIC } from './client.ts';

const TRANSACTION_KEY = 1;
const TRANSACTION_TIMEOUT_MS = 30_000;
const PRODUCE_VERSION = 11;
const PRODUCE_TIMEOUT_MS = 1_500;
const FETCH_VERSION = 12;
const FETCH_BYTES = 1 << 20;
const RETRY_MS = 20;
const PAUSE_MS = 200;

/** The transaction was aborted after its timeout, or belongs to a former epoch. */
const OVER: ReadonlySet<number | undefined> = new Set([
  errorCodes.PRODUCER_FENCED,
  errorCodes.INVALID_PRODUCER_EPOCH,
  errorCodes.INVALID_TXN_STATE,
  errorCodes.TRANSACTION_ABORTABLE,
]);

interface Identity {
  readonly producerId: Int64;
  readonly producerEpoch: number;
}

/** A record of the transaction, and where it stands once it was acknowledged. */
interface Written {
  readonly partition: number;
  offset: number | undefined;
  /** The log was read up to here without a marker. */
  readEnd: number;
}

const encoder = new TextEncoder();

export class Transactor extends Client {
  #coordinator: number | undefined;
  #producer: Identity | undefined;
  /** A new epoch keeps it, so that it also names the producer of a transaction that was aborted. */
  #producerId: Int64 = -1;
  #step: 'add' | 'write' | 'end' | 'check' = 'add';
  #records: Written[] = [];
  #isCommitted = false;
  #number = 0;
  /** The next sequence of each partition. */
  readonly #sequences = new Map<number, number>();

  /** What the last transaction waits for; `undefined` once it is over everywhere and no other one begins. */
  override get unfinished(): string | undefined {
    if (this.#step === 'add') return this.isFinishing ? undefined : `${this.name} goes on`;
    const record = this.#records.find(({ offset }) => offset !== undefined);
    return this.#step === 'check' && record !== undefined
      ? `${LASTING_TOPIC}-${record.partition} has no marker for the record of ${this.name} at offset ${record.offset}`
      : `a transaction of ${this.name} is still open`;
  }

  act(now: Now): void {
    const known = this.partitions.filter(({ topic }) => topic === LASTING_TOPIC);
    if (known.length === 0) this.learn(RETRY_MS);
    else if (this.#step === 'check') this.#check(now);
    else if (this.#coordinator === undefined) this.#findCoordinator();
    else if (this.#producer === undefined) this.#init(this.#coordinator);
    else if (this.#step === 'add') this.#add(this.#coordinator, this.#producer, known);
    else if (this.#step === 'write') this.#write(this.#producer, now);
    else this.#end(this.#coordinator, this.#producer);
  }

  #findCoordinator(): void {
    const body = { key: this.name, keyType: TRANSACTION_KEY };
    this.ask(this.anyBroker(), 'FindCoordinator', 3, body, (answer, now) => {
      if (answer?.errorCode === errorCodes.NONE) this.#coordinator = answer.nodeId;
      this.wakeAtMs = now.monotonicMs + RETRY_MS;
    });
  }

  #init(coordinator: number): void {
    const body = { transactionalId: this.name, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS };
    this.ask(coordinator, 'InitProducerId', 4, body, (answer, now) => {
      if (answer?.errorCode !== errorCodes.NONE) {
        this.#retry(answer?.errorCode, now);
        return;
      }
      this.#producer = answer;
      this.#producerId = answer.producerId;
      this.#sequences.clear();
      this.wakeAtMs = now.monotonicMs + 1;
    });
  }

  #add(coordinator: number, producer: Identity, known: readonly KnownPartition[]): void {
    if (this.isFinishing) {
      this.wakeAtMs = Number.POSITIVE_INFINITY;
      return;
    }
    const partitions = known.map(({ partition }) => partition);
    const body = {
      v3AndBelowTransactionalId: this.name,
      v3AndBelowProducerId: producer.producerId,
      v3AndBelowProducerEpoch: producer.producerEpoch,
      v3AndBelowTopics: [{ name: LASTING_TOPIC, partitions }],
    };
    this.ask(coordinator, 'AddPartitionsToTxn', 3, body, (answer, now) => {
      const { partitionErrorCode: code } = answer?.resultsByTopicV3AndBelow[0]?.resultsByPartition[0] ?? {};
      if (code !== errorCodes.NONE) {
        this.#retry(code, now);
        return;
      }
      this.#step = 'write';
      this.#records = partitions.map((partition) => ({ partition, offset: undefined, readEnd: 0 }));
      this.#isCommitted = this.draw('result', 3) > 0;
      this.#number++;
      this.wakeAtMs = now.monotonicMs + 1;
    });
  }

  #write(producer: Identity, { wallMs }: Now): void {
    const record = this.#records.find(({ offset }) => offset === undefined);
    const to = this.partitions.find(
      ({ topic, partition }) => topic === LASTING_TOPIC && partition === record?.partition,
    );
    if (record === undefined) {
      this.#step = 'end';
      this.wakeAtMs = 0;
    } else if (to === undefined || to.leader < 0) this.learn(RETRY_MS);
    else this.#send(to, record, producer, wallMs);
  }

  #send({ leader, partition }: KnownPartition, record: Written, producer: Identity, wallMs: number): void {
    const baseSequence = this.#sequences.get(partition) ?? 0;
    const value = encoder.encode(`${this.name}:${this.#number}`);
    const draft = { ...producer, baseSequence, transactional: true };
    const records = buildBatch(
      { records: [{ timestamp: wallMs, key: null, value }], ...draft },
      this.context.ports,
    );
    const topicData = [{ name: LASTING_TOPIC, partitionData: [{ index: partition, records }] }];
    const body = { transactionalId: this.name, acks: -1, timeoutMs: PRODUCE_TIMEOUT_MS, topicData };
    this.ask(leader, 'Produce', PRODUCE_VERSION, body, (answer, now) => {
      const { errorCode, baseOffset } = answer?.responses[0]?.partitionResponses[0] ?? {};
      if (errorCode === errorCodes.NONE) {
        record.offset = Number(baseOffset);
        record.readEnd = record.offset;
        this.#sequences.set(partition, baseSequence + 1);
        this.wakeAtMs = now.monotonicMs + 1;
      } else if (OVER.has(errorCode)) this.#wasAborted(now);
      else this.learn(RETRY_MS);
    });
  }

  #end(coordinator: number, { producerId, producerEpoch }: Identity): void {
    const committed = this.#isCommitted;
    const body = { transactionalId: this.name, producerId, producerEpoch, committed };
    this.ask(coordinator, 'EndTxn', 3, body, (answer, now) => {
      const code = answer?.errorCode;
      if (code === errorCodes.NONE) {
        this.#step = 'check';
        this.context.counts.transactions++;
        this.wakeAtMs = now.monotonicMs + 1;
      } else if (code === errorCodes.PRODUCER_FENCED) this.#wasAborted(now);
      else this.#retry(code, now);
    });
  }

  /** The records that were written must get an abort marker. */
  #wasAborted(now: Now): void {
    this.#isCommitted = false;
    this.#producer = undefined;
    this.#step = 'check';
    this.wakeAtMs = now.monotonicMs + RETRY_MS;
  }

  #retry(code: number | undefined, now: Now): void {
    if (code === errorCodes.INVALID_TXN_STATE || code === errorCodes.INVALID_PRODUCER_ID_MAPPING)
      throw new Violation(`the coordinator has forgotten a transaction of ${this.name}: ${errorName(code)}`);
    if (code === errorCodes.PRODUCER_FENCED) this.#producer = undefined;
    if (code !== errorCodes.CONCURRENT_TRANSACTIONS) this.#coordinator = undefined;
    this.wakeAtMs = now.monotonicMs + RETRY_MS;
  }

  /** Looks for the marker behind each record. */
  #check(now: Now): void {
    const record = this.#records.find(({ offset }) => offset !== undefined);
    if (record === undefined) {
      this.#step = 'add';
      this.wakeAtMs = now.monotonicMs + this.draw('pause', 2 * PAUSE_MS);
      return;
    }
    const to = this.partitions.find(
      ({ topic, partition }) => topic === LASTING_TOPIC && partition === record.partition,
    );
    if (to === undefined || to.leader < 0) this.learn(RETRY_MS);
    else this.#look(to, record);
  }

  #look({ leader }: KnownPartition, record: Written): void {
    const { partition, readEnd: fetchOffset } = record;
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }];
    const topics = [{ topic: LASTING_TOPIC, partitions }];
    const body = {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: FETCH_BYTES,
      sessionEpoch: -1,
      isolationLevel: 1,
      topics,
    };
    this.ask(leader, 'Fetch', FETCH_VERSION, body, (answer, now) => {
      const { errorCode, records } = answer?.responses[0]?.partitions[0] ?? {};
      const committed =
        errorCode === errorCodes.NONE ? this.#resultIn(records ?? new Uint8Array(0), record) : undefined;
      if (committed !== undefined && committed !== this.#isCommitted)
        throw new Violation(
          `${LASTING_TOPIC}-${partition}: the transaction of ${this.name} with the record at offset ${record.offset} is ` +
            `${committed ? 'committed' : 'aborted'}, but its coordinator has answered that it is not`,
        );
      // The record may also have been deleted.
      if (committed !== undefined || errorCode === errorCodes.OFFSET_OUT_OF_RANGE) record.offset = undefined;
      if (record.offset !== undefined && record.readEnd === fetchOffset) this.learn(RETRY_MS);
      else this.wakeAtMs = now.monotonicMs + 1;
    });
  }

  /** What the first marker of this producer says. */
  #resultIn(bytes: Uint8Array, record: Written): boolean | undefined {
    for (const at of batchesIn(bytes).positions) {
      record.readEnd = nextOffset(bytes, at);
      if (isControlBatch(bytes, at) && exactProducerId(bytes, at) === this.#producerId)
        return readMarker(bytes.subarray(at, at + sizeInBytes(bytes, at)))?.committed;
    }
    return undefined;
  }
}
