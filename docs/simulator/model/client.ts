/**
 * The client of the page. It never retries a Produce or a Fetch, so that the reader sees every response.
 *
 * Shape   each method is a script for `run`; `poll` advances the scripts.
 */
import { TOPIC_RESOURCE } from '../../../reference/cluster/metadata/records.ts';
import type { Int64 } from '../../../reference/core/protocol/int64.ts';
import { errorCodes, errorName } from '../../../spec/protocol/errors.ts';
import { batchOf, recordsIn } from './records.ts';
import { RETRY_MS, type Requests, type Script } from './requests.ts';
import { type Setup, TOPIC } from './setup.ts';
import { type ClientView, markerOf, type Note, type WriteView } from './view.ts';

const TIMEOUT_MS = 10_000;
const MAX_BYTES = 65_536;
const TRANSACTIONAL_ID = 'checkout';
const TRANSACTION_TIMEOUT_MS = 600_000;

interface Transaction {
  readonly coordinator: number;
  readonly producerId: Int64;
  readonly producerEpoch: number;
  nextSequence: number;
}

export class Client {
  readonly #requests: Requests;
  readonly #note: Note;
  readonly #writes: WriteView[] = [];
  #scripts: Script[] = [];
  #transaction: Transaction | undefined;
  #namedController: number | undefined;
  #readValues: readonly string[] | undefined;

  constructor(requests: Requests, note: Note) {
    this.#requests = requests;
    this.#note = note;
  }

  get view(): ClientView {
    return {
      writes: [...this.#writes],
      isWaiting: this.#scripts.length > 0,
      namedController: this.#namedController,
      readValues: this.#readValues,
    };
  }

  run(script: Script): void {
    this.#scripts.push(script);
  }

  poll(): void {
    this.#scripts = this.#scripts.filter((script) => !script.next().done);
  }

  *createTopic(broker: number, { replicas, partitions = 1, topicSettings = {} }: Setup): Script {
    const configs = Object.entries(topicSettings).map(([name, value]) => ({ name, value }));
    const assignments = Array.from({ length: partitions }, (_, at) => ({
      partitionIndex: at,
      brokerIds: replicas,
    }));
    const topics = [{ name: TOPIC, numPartitions: -1, replicationFactor: -1, assignments, configs }];
    yield* this.#requests.send(broker, 'CreateTopics', { topics, timeoutMs: TIMEOUT_MS });
  }

  *setMinimum(broker: number, minimum: number): Script {
    const configs = [{ name: 'min.insync.replicas', configOperation: 0, value: String(minimum) }];
    const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: TOPIC, configs }];
    yield* this.#requests.send(broker, 'IncrementalAlterConfigs', { resources });
  }

  /** Sends the next record with acks=all. The values are r1, r2 and so on. */
  *write(broker: number, key?: string, transaction?: Transaction): Script {
    const value = `r${this.#writes.length + 1}`;
    const at = this.#writes.push({ key, value, outcome: 'waiting' }) - 1;
    const producer = transaction && {
      ...transaction,
      baseSequence: transaction.nextSequence++,
      transactional: true,
    };
    const records = batchOf(key, value, this.#requests.wallMs, producer);
    const answer = yield* this.#requests.send(broker, 'Produce', {
      transactionalId: transaction ? TRANSACTIONAL_ID : null,
      acks: -1,
      timeoutMs: TIMEOUT_MS,
      topicData: [{ name: TOPIC, partitionData: [{ index: 0, records }] }],
    });
    const result = answer?.responses[0]?.partitionResponses[0];
    if (result?.errorCode === errorCodes.NONE) {
      this.#writes[at] = { key, value, outcome: 'acknowledged', offset: Number(result.baseOffset) };
      this.#note(`Broker ${broker} acknowledges ${value} at offset ${result.baseOffset}.`, 'PRD-009');
    } else {
      this.#writes[at] = { key, value, outcome: 'failed' };
      this.#note(`${value} is not acknowledged: ${reasonOf(result)}.`);
    }
  }

  /** Begins a transaction, and writes records in it. */
  *begin(broker: number, count: number): Script {
    const transaction = yield* this.#initProducer(broker);
    yield* this.#requests.send(transaction.coordinator, 'AddPartitionsToTxn', {
      v3AndBelowTransactionalId: TRANSACTIONAL_ID,
      v3AndBelowProducerId: transaction.producerId,
      v3AndBelowProducerEpoch: transaction.producerEpoch,
      v3AndBelowTopics: [{ name: TOPIC, partitions: [0] }],
    });
    this.#transaction = transaction;
    for (let written = 0; written < count; written++) yield* this.write(broker, undefined, transaction);
  }

  *abort(): Script {
    if (this.#transaction === undefined) return;
    const { coordinator, producerId, producerEpoch } = this.#transaction;
    const body = { transactionalId: TRANSACTIONAL_ID, producerId, producerEpoch, committed: false };
    const answer = yield* this.#requests.send(coordinator, 'EndTxn', body);
    if (answer?.errorCode === errorCodes.NONE)
      this.#note('The coordinator aborts the transaction.', 'TXN-005');
    else this.#note(`EndTxn fails: ${reasonOf(answer)}.`);
  }

  /** It drops the markers, and the records of the transactions that the response lists as aborted. */
  *read(broker: number, fetchOffset: number, isolation: 'read_committed' | 'read_uncommitted'): Script {
    const topics = [
      { topic: TOPIC, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: MAX_BYTES }] },
    ];
    const isolationLevel = isolation === 'read_committed' ? 1 : 0;
    const body = { maxBytes: MAX_BYTES, isolationLevel, sessionEpoch: -1, topics };
    const partition = (yield* this.#requests.send(broker, 'Fetch', body))?.responses[0]?.partitions[0];
    const records = recordsIn(partition?.records ?? new Uint8Array(0));
    const abortedEnds = (partition?.abortedTransactions ?? []).map(({ firstOffset }) =>
      markerOf(records, Number(firstOffset)),
    );
    this.#readValues = records
      .filter(
        ({ kind, offset }) =>
          kind === 'plain' || (kind === 'transactional' && !abortedEnds.includes(markerOf(records, offset))),
      )
      .map(({ value }) => value);
    const values = this.#readValues.join(', ') || 'no record';
    this.#note(`From offset ${fetchOffset} on broker ${broker} the client reads ${values}.`, 'FET-003');
  }

  *askMetadata(broker: number): Script {
    const answer = yield* this.#requests.send(broker, 'Metadata', { topics: null });
    this.#namedController = answer?.controllerId;
    if (answer === undefined) return this.#note(`Broker ${broker} does not respond to Metadata.`);
    const ids = answer.brokers.map(({ nodeId }) => nodeId).sort();
    this.#note(
      `Broker ${broker} returns brokers [${ids.join(', ')}] and controller ${answer.controllerId}.`,
      'META-013',
    );
  }

  *#initProducer(broker: number): Script<Transaction> {
    const body = { transactionalId: TRANSACTIONAL_ID, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS };
    for (;;) {
      const coordinator = yield* this.#requests.findCoordinator(broker, TRANSACTIONAL_ID, 1);
      const answer = yield* this.#requests.send(coordinator, 'InitProducerId', body);
      if (answer?.errorCode === errorCodes.NONE)
        return {
          coordinator,
          producerId: answer.producerId,
          producerEpoch: answer.producerEpoch,
          nextSequence: 0,
        };
      yield* this.#requests.sleep(RETRY_MS);
    }
  }
}

const reasonOf = (answer: { readonly errorCode: number } | undefined): string =>
  answer ? String(errorName(answer.errorCode)) : 'the connection was closed';
