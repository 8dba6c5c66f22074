/**
 * The producer id, the epoch, the sequences and the open transaction of the example client. An id such as
 * `CLT-042` names the requirement for clients that its line meets.
 */

import { asList } from '../../../driver/client/destinations.ts';
import type { ClientArgs } from '../../../driver/subject/client-adapter.ts';
import type { BatchSpec } from '../../../wire/batch.ts';
import type { Tree } from '../../../wire/tree.ts';
import type { Cluster } from './cluster.ts';
import { Fatal, throwIfError } from './errors.ts';

export class ProducerIdentity {
  readonly #cluster: Cluster;
  readonly #isIdempotent: boolean;
  readonly #transactionalId: string | null;
  /** By partition, the base sequence of the next batch. */
  readonly #sequences = new Map<number, number>();
  readonly #added = new Set<number>();
  #id: { readonly producerId: bigint; readonly producerEpoch: number } | undefined;
  #hasFailed = false;

  constructor(cluster: Cluster, { idempotent, transactionalId }: ClientArgs<'producer.open'>) {
    this.#cluster = cluster;
    this.#isIdempotent = idempotent;
    this.#transactionalId = transactionalId;
  }

  /**
   * Gets a producer id if the producer needs one and has none. A producer with a transactional id does this
   * once: a second time would fence a successor.
   */
  async obtain(): Promise<void> {
    if (this.#id !== undefined || !this.#isIdempotent) return; // CLT-042
    await this.#initialise();
  }

  /** Sends InitProducerId, and starts all sequences anew. */
  async #initialise(): Promise<void> {
    const answer = await this.#ask('InitProducerId', { ...this.#id, transactionTimeoutMs: 60_000 });
    throwIfError(answer.errorCode);
    this.#id = { producerId: answer.producerId as bigint, producerEpoch: answer.producerEpoch as number };
    this.#sequences.clear();
  }

  /** The producer fields for the next batch of a partition. */
  headerFor(partition: number): BatchSpec {
    if (this.#id === undefined) return {}; // CLT-105
    return {
      ...this.#id,
      baseSequence: this.#sequences.get(partition) ?? 0,
      transactional: this.#transactionalId !== null,
    };
  }

  /** Advances the sequence of a partition by the records that were stored. */
  advance(partition: number, records: number): void {
    this.#sequences.set(partition, (this.#sequences.get(partition) ?? 0) + records);
  }

  /**
   * Gives up the producer id, or marks the transaction as failed. The batch may be stored or not, so its
   * sequence must not be used for other records.
   */
  batchFailed(): void {
    if (this.#transactionalId === null)
      this.#id = undefined; // CLT-034, CLT-094
    else this.#hasFailed = true;
  }

  /** Adds those partitions to the transaction that it does not have yet. */
  async addPartitions(name: string, wanted: readonly number[]): Promise<void> {
    if (this.#hasFailed) throw new Fatal('the transaction has to be aborted first');
    const partitions = wanted.filter((partition) => !this.#added.has(partition));
    if (this.#transactionalId === null || partitions.length === 0) return;
    const topics = [{ name, partitions }];
    const { producerId, producerEpoch } = this.#id!;
    const coordinator = await this.#cluster.coordinator(this.#transactionalId, 1);
    const answer = await coordinator.ask('AddPartitionsToTxn', {
      v3AndBelowTransactionalId: this.#transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: topics,
    });
    for (const row of asList(asList(answer.resultsByTopicV3AndBelow)[0]!.resultsByPartition))
      throwIfError(row.partitionErrorCode);
    for (const partition of partitions) this.#added.add(partition); // CLT-106
  }

  async endTransaction(committed: boolean): Promise<void> {
    if (committed && this.#hasFailed) throw new Fatal('a record of the transaction has failed'); // CLT-040
    if (this.#hasFailed) return await this.#abortWithNewEpoch();
    if (this.#added.size === 0) return; // CLT-039
    const { errorCode } = await this.#ask('EndTxn', { ...this.#id, committed }); // CLT-038
    throwIfError(errorCode); // CLT-037, CLT-041
    this.#added.clear();
  }

  /**
   * Aborts the transaction by asking for a new epoch. With its id and epoch in the request, it cannot fence a
   * successor.
   */
  async #abortWithNewEpoch(): Promise<void> {
    await this.#initialise();
    this.#added.clear();
    this.#hasFailed = false;
  }

  /** Sends a request to the transaction coordinator, or without a transactional id to any broker. */
  async #ask(api: string, body: Tree): Promise<Tree> {
    const transactionalId = this.#transactionalId;
    const broker = await (transactionalId === null
      ? this.#cluster.any()
      : this.#cluster.coordinator(transactionalId, 1));
    return await broker.ask(api, { transactionalId, ...body });
  }
}
