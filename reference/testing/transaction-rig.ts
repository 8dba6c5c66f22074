/**
 * A transaction coordinator over the replicas of a `ReplicaRig`, called without a network. The test acts as
 * the brokers that get its markers.
 *
 *     const rig = new TransactionRig();
 *     const [first] = rig.init('t');               // the answers so far
 *     rig.asked.at(-1)!.answer();                  // the broker has written all markers of the request
 *
 * Units   milliseconds of the rig's clock.
 */
import { MetadataDelta } from '../cluster/metadata/delta.ts';
import { partitionsOf, type Transaction } from '../coordinators/transactions/transaction.ts';
import type { Identity } from '../coordinators/transactions/transaction-coordinator.ts';
import {
  TRANSACTION_TOPIC,
  TransactionCoordinator,
} from '../coordinators/transactions/transaction-coordinator.ts';
import { transactionKey, transactionValue } from '../coordinators/transactions/transaction-records.ts';
import { assert } from '../core/base/assert.ts';
import type { Messages } from '../core/protocol/codec.ts';
import { buildBatch } from '../core/records/build-batch.ts';
import { Partition } from '../partitions/replication/partition.ts';
import { compression, digest } from './disk-log.ts';
import { ReplicaRig } from './replica-rig.ts';

const TOPIC_ID = 'd0'.repeat(16);
const DATA_ID = 'd1'.repeat(16);
const ports = { compression, digest };

type Markers = Messages['WriteTxnMarkersRequest']['markers'][number];

/** A request for markers, and how its broker answers. */
export interface AskedMarkers {
  readonly brokerId: number;
  readonly marker: Markers;
  /** One error code for all partitions; without an answer the connection was lost. */
  answer(errorCode?: number): void;
  lose(): void;
}

export class TransactionRig {
  readonly replicas = new ReplicaRig();
  readonly asked: AskedMarkers[] = [];
  coordinator: TransactionCoordinator;
  #nextId = 1_000;

  constructor() {
    this.replicas.topic(TRANSACTION_TOPIC, TOPIC_ID);
    this.replicas.topic('orders', DATA_ID, { partitions: 3 });
    this.coordinator = this.restarted();
  }

  /** Another coordinator on the same log, as after a restart. It has to load first. */
  restarted(): TransactionCoordinator {
    const { replicas, config, image, now } = this.replicas;
    const controller = {
      allocateProducerIds: (reply: (block: { firstId: number; length: number }) => void): void => {
        this.#nextId += 1_000;
        reply({ firstId: this.#nextId, length: 1_000 });
      },
    };
    this.coordinator = new TransactionCoordinator(
      {
        replicas,
        ports,
        config: () => config,
        image: () => image,
        controller: controller as never,
        link: { ask: (...question) => this.#took(question as never) },
      },
      now,
    );
    this.changed();
    this.turn();
    return this.coordinator;
  }

  /** The metadata have changed. */
  changed(): void {
    const delta = new MetadataDelta();
    delta.partitionChanged(TOPIC_ID, 0);
    this.coordinator.publish(delta, this.replicas.image, this.replicas.now);
  }

  turn(): void {
    while (this.coordinator.hasMail()) this.coordinator.turn(this.replicas.now);
  }

  /** Lets time pass; each timer fires at its own moment. */
  advance(ms: number): void {
    const end = this.replicas.now.monotonicMs + ms;
    for (;;) {
      const next = this.coordinator.nextDeadline() ?? end;
      if (next > end) break;
      this.replicas.advance(Math.max(0, next - this.replicas.now.monotonicMs));
      this.coordinator.turn(this.replicas.now);
      this.turn();
    }
    this.replicas.advance(end - this.replicas.now.monotonicMs);
  }

  /** Writes a state of an id as a coordinator before would have. */
  store(transactionalId: string, transaction: Transaction): void {
    const partition = this.replicas.replicas.find(TRANSACTION_TOPIC, 0);
    assert(partition instanceof Partition, 'the rig leads the topic');
    const { now } = this.replicas;
    const record = {
      timestamp: now.wallMs,
      key: transactionKey(transactionalId),
      value: transactionValue(transaction, 1),
    };
    partition.appendRecords(buildBatch({ records: [record] }, ports), now);
  }

  init(transactionalId: string, known?: { producerId: number; producerEpoch: number }): Identity[] {
    const answers: Identity[] = [];
    const { producerId, producerEpoch } = known ?? { producerId: -1, producerEpoch: -1 };
    const command = {
      transactionalId,
      timeoutMs: 60_000,
      recovers: known !== undefined,
      producerId,
      producerEpoch,
    };
    this.coordinator.init(command, this.replicas.now, (answer) => answers.push(answer));
    this.turn();
    return answers;
  }

  /** Adds partitions of `orders`; the error codes. */
  add(
    transactionalId: string,
    { producerId, producerEpoch }: Identity,
    ...partitions: readonly number[]
  ): number[] {
    const codes: number[] = [];
    const names = partitionsOf(partitions.map((partition) => ({ topic: 'orders', partition })));
    const producer = { transactionalId, producerId, producerEpoch };
    this.coordinator.add(producer, names, this.replicas.now, (code) => codes.push(code));
    return codes;
  }

  end(
    transactionalId: string,
    { producerId, producerEpoch }: Identity,
    committed: boolean,
    raisesEpoch = false,
  ): Identity[] {
    const answers: Identity[] = [];
    const command = { transactionalId, producerId, producerEpoch, committed, raisesEpoch };
    this.coordinator.end(command, this.replicas.now, (answer) => answers.push(answer));
    this.turn();
    return answers;
  }

  /** The state of an id. */
  state(transactionalId: string): string | undefined {
    const found = this.coordinator.describe(transactionalId);
    return typeof found === 'object' ? found.state : undefined;
  }

  #took([brokerId, , , request, answered]: [
    number,
    string,
    number,
    Messages['WriteTxnMarkersRequest'],
    (answer: unknown, now: unknown) => void,
  ]): void {
    const marker = request.markers[0]!;
    const answer = (errorCode = 0): void => {
      const topics = marker.topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
      }));
      answered({ markers: [{ producerId: marker.producerId, topics }] }, this.replicas.now);
    };
    this.asked.push({ brokerId, marker, answer, lose: () => answered(undefined, this.replicas.now) });
  }
}
