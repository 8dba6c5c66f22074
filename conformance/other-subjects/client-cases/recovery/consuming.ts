/**
 * The application of a consumer under faults. The runner writes to two partitions, and the consumer has to
 * deliver and commit the records. A third partition may have transactions.
 */

import type { TransactionalProducer } from '../../../testkit/producers/transactional-producer.ts';
import { openProducer } from '../../../testkit/producers/transactions.ts';
import type { ClientContext } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { silentMember } from '../invariants/invariants.ts';
import { allBrokers } from '../settings.ts';
import type { Topic } from '../topic.ts';
import { type Application, type Outcome, timeouts } from './application.ts';

const writeIntervalMs = 1_000;
const transactionPartition = 2;

export class Consuming implements Application {
  readonly #context: ClientContext;
  readonly #topic: Topic;
  readonly #consumer: Consumer;
  #writer: TransactionalProducer | undefined;
  #endTransaction: (() => Promise<void>) | undefined;

  constructor(context: ClientContext, topic: Topic) {
    this.#context = context;
    this.#topic = topic;
    this.#consumer = new Consumer(context, topic);
  }

  /**
   * Opens the consumer. Partition 0 has a committed offset, so that a wrong reset shows. Partition 1 has
   * none.
   */
  async open(): Promise<void> {
    const { sessionTimeoutMs, requestTimeoutMs } = timeouts;
    await this.#topic.write(2);
    await this.#consumer.startsAt(this.#topic.records.at(-1)!.offset + 1);
    const isolation = this.#context.variation?.transactions ?? 'read_uncommitted';
    await this.#consumer.open({
      bootstrap: allBrokers(this.#context),
      isolation,
      sessionTimeoutMs,
      requestTimeoutMs,
    });
  }

  /** Writes records, and waits until the consumer has delivered them. */
  async warmUp(): Promise<void> {
    await this.work();
    await this.#consumer.catchUp();
  }

  /** Writes a record to partitions 0 and 1, and a transaction if the topic has a partition for it. */
  async work(): Promise<void> {
    if (this.#topic.partitions > transactionPartition) await this.#nextTransaction();
    for (const partition of [1, 0]) await this.#topic.write(1, partition);
  }

  /**
   * Commits a transaction and begins the next, so that the next fault falls between a record and its marker.
   */
  async #nextTransaction(): Promise<void> {
    const topic = this.#topic;
    this.#writer ??= await openProducer(this.#context, { timeoutMs: 600_000 });
    const writer = this.#writer;
    await this.#endTransaction?.();
    await writer.add(topic.name, transactionPartition);
    const values = topic.newValues(1);
    const record = { value: values[0]!, timestamp: BigInt(Date.now()) };
    const { baseOffset } = await writer.write(topic.name, [record], { partition: transactionPartition });
    const isVisible = this.#context.variation?.transactions === 'read_uncommitted';
    if (isVisible) topic.note(values, baseOffset, transactionPartition);
    this.#endTransaction = async () => {
      if (!isVisible) topic.note(values, baseOffset, transactionPartition);
      await writer.finish(true);
    };
  }

  /** Writes further records, and returns whether the consumer delivers and commits them. */
  async recover(): Promise<Outcome> {
    const { subject } = this.#context;
    // Each wait returns `undefined` on success, and otherwise a sentence on what the consumer did instead.
    const blocked = await subject.until(() => subject.openCall === undefined);
    if (blocked) return this.#failure([], `it had to finish ${subject.openCall}, but ${blocked}`);
    await this.work();
    const read = await this.#consumer.outcome();
    const isRead = read.wrong.length === 0 && read.instead === undefined;
    const uncommitted = isRead ? await this.#commits() : undefined;
    const { violations: wrong, instead = uncommitted } =
      isRead && !uncommitted ? await this.#consumer.outcome() : read;
    if (instead !== undefined) return this.#failure(wrong, instead);
    return { wrong, broken: wrong.length === 0 ? await silentMember([subject]) : [] };
  }

  /**
   * Returns the outcome of a consumer that has not gone on: it has given up if it reported an error, and
   * otherwise stalled.
   */
  #failure(wrong: Outcome['wrong'], instead: string): Outcome {
    const error = this.#context.subject.errors.at(-1);
    if (error === undefined) return { wrong, stalled: `${instead}, and reported no error` };
    return { wrong, gaveUp: instead.includes(error) ? instead : `${instead}, after it reported "${error}"` };
  }

  /**
   * Waits until the consumer commits again, or says what it did instead. A library may commit only after new
   * records, so more follow.
   */
  async #commits(): Promise<string | undefined> {
    const { offset } = this.#topic.records.at(-1)!;
    let nextMs = performance.now() + writeIntervalMs;
    const instead = await this.#context.subject.until(async () => {
      if ((await this.#consumer.committed()) > offset) return true;
      if (performance.now() < nextMs) return false;
      nextMs = performance.now() + writeIntervalMs;
      await this.#topic.write(1);
      return false;
    });
    return instead && `it had to commit again, but ${instead}`;
  }
}
