/**
 * A transactional producer that follows its coordinator and the leaders of its partitions through a failover.
 *
 * Shape   methods repeat a request after errors that pass, and return the first other error code.
 */
import type { Tree } from '../../wire/tree.ts';
import { mustSucceed, onlyRow } from '../cluster/brokers.ts';
import type { Coordinator } from '../cluster/coordinator.ts';
import { type Partition, type Request, succeeded } from '../cluster/partition-requests.ts';
import { errorOfCommit } from '../groups/commits.ts';

export const transactionApis = { FindCoordinator: 1, InitProducerId: 0, AddPartitionsToTxn: 0, EndTxn: 0 };

/** Longer than a case, so that no transaction ends by itself. */
const transactionTimeoutMs = 600_000;

/** Up to these versions a producer adds its partitions itself and keeps its epoch (KIP-890). */
const lastVersions = {
  InitProducerId: 4,
  AddPartitionsToTxn: 3,
  AddOffsetsToTxn: 3,
  TxnOffsetCommit: 3,
  EndTxn: 3,
};

export class TransactionalProducer {
  producerId = -1n;
  producerEpoch = -1;
  readonly #coordinator: Coordinator;
  readonly #sequences = new Map<Partition, number>();

  private constructor(coordinator: Coordinator) {
    this.#coordinator = coordinator;
  }

  /** A new instance, which fences the earlier ones with this transactional id. */
  static async open(coordinator: Coordinator): Promise<TransactionalProducer> {
    const producer = new TransactionalProducer(coordinator);
    const answer = await coordinator.ask(producer.initRequest);
    mustSucceed('InitProducerId', answer.errorCode);
    producer.producerId = answer.producerId as bigint;
    producer.producerEpoch = answer.producerEpoch as number;
    return producer;
  }

  get identity(): string {
    return `producer id ${this.producerId}, epoch ${this.producerEpoch}`;
  }

  get initRequest(): Request {
    return this.#request('InitProducerId', { transactionalId: this.#coordinator.key, transactionTimeoutMs });
  }

  async add({ topic, index }: Partition): Promise<unknown> {
    const errorOf = (answer: Tree): unknown =>
      onlyRow(answer.resultsByTopicV3AndBelow, 'resultsByPartition')?.partitionErrorCode;
    const request = this.#request('AddPartitionsToTxn', {
      v3AndBelowTransactionalId: this.#coordinator.key,
      v3AndBelowProducerId: this.producerId,
      v3AndBelowProducerEpoch: this.producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [index] }],
    });
    return errorOf(await this.#coordinator.ask(request, errorOf));
  }

  /** Adds each partition to the transaction and stores a record with this value in it. */
  async write(partitions: readonly Partition[], value: string): Promise<void> {
    const { producerId, producerEpoch } = this;
    const { brokers, key: transactionalId } = this.#coordinator;
    for (const partition of partitions) {
      mustSucceed('AddPartitionsToTxn', await this.add(partition));
      const baseSequence = this.#sequences.get(partition) ?? 0;
      const batch = await partition.batchOf(value, {
        producerId,
        producerEpoch,
        baseSequence,
        transactional: true,
      });
      const produce = async (leader: number): Promise<Tree | undefined> =>
        succeeded(await partition.produce(leader, batch, { transactionalId }));
      await brokers.needed(
        'an acknowledged transactional record',
        async () => await partition.atLeader(produce),
      );
      this.#sequences.set(partition, baseSequence + 1);
    }
  }

  /** Makes offsets of the group a part of the transaction. */
  async sendOffsets(group: Coordinator, topics: Tree[]): Promise<void> {
    const named = { ...this.#name, groupId: group.key };
    const added = await this.#coordinator.ask(this.#request('AddOffsetsToTxn', named));
    mustSucceed('AddOffsetsToTxn', added.errorCode);
    const answer = await group.ask(this.#request('TxnOffsetCommit', { ...named, topics }), errorOfCommit);
    mustSucceed('TxnOffsetCommit', errorOfCommit(answer));
  }

  async end(result: 'commit' | 'abort'): Promise<unknown> {
    const request = this.#request('EndTxn', { ...this.#name, committed: result === 'commit' });
    return (await this.#coordinator.ask(request)).errorCode;
  }

  get #name(): Tree {
    const { producerId, producerEpoch } = this;
    return { transactionalId: this.#coordinator.key, producerId, producerEpoch };
  }

  #request(api: keyof typeof lastVersions, body: Tree): Request {
    return [api, this.#coordinator.brokers.client.version(api, lastVersions[api]), body];
  }
}
