/**
 * The application of a producer under faults. It writes to two partitions in rounds, and compares the
 * reported results with the log. With a transactional id, each round is a transaction.
 */

import { CaseEnded } from '../../../driver/endings.ts';
import type { ClientContext } from '../client-case.ts';
import type { Violation } from '../expect-none.ts';
import { checkTransaction, checkWriter } from '../fuzz/violations.ts';
import type { Transaction, Writer } from '../fuzz/workload.ts';
import { Producer } from '../producer.ts';
import { allBrokers } from '../settings.ts';
import type { Topic } from '../topic.ts';
import { type Application, type Outcome, timeouts } from './application.ts';

type Round = Omit<Outcome, 'wrong'>;

/** After a long fault, records may still expire while the client pauses between its connections. */
const roundsToRecover = 3;
const roundPauseMs = 1_000;
/** Enough for a library to have sent a batch, so that the next one follows it. */
const momentMs = 50;

export class Producing implements Application {
  readonly #context: ClientContext;
  readonly #topic: Topic;
  readonly #kind: Writer['kind'];
  readonly #transactions: Transaction[] = [];
  #producer!: Producer;
  #last: Round = {};
  #wrongInWarmUp: Violation[] = [];

  constructor(context: ClientContext, topic: Topic, kind: Writer['kind']) {
    this.#context = context;
    this.#topic = topic;
    this.#kind = kind;
  }

  /** Opens the producer with short timeouts. */
  async open(): Promise<void> {
    const { requestTimeoutMs, deliveryTimeoutMs } = timeouts;
    this.#producer = await Producer.open(this.#context, this.#topic, {
      bootstrap: allBrokers(this.#context),
      idempotent: this.#kind !== 'plain',
      transactionalId: this.#kind === 'transactional' ? this.#context.topicName('transaction') : null,
      requestTimeoutMs,
      deliveryTimeoutMs,
    });
  }

  /** Sends records until they are stored. If that fails without a fault, the case is inconclusive. */
  async warmUp(): Promise<void> {
    await this.#workUntilStored();
    const instead = this.#last.stalled ?? this.#last.gaveUp;
    if (instead !== undefined)
      throw new CaseEnded({
        kind: 'inconclusive',
        cause: 'not-reached',
        reason: `before any fault, ${instead}`,
      });
    this.#wrongInWarmUp = await this.#wrong();
  }

  /** Sends one round of records, in a transaction if the producer is transactional. */
  async work(streamRecords = this.#context.variation?.streamRecords ?? 1): Promise<void> {
    this.#last = await (this.#kind === 'transactional'
      ? this.#transact(streamRecords)
      : this.#send(streamRecords));
  }

  /**
   * Sends further records after the fault, and returns the outcome. With `mayExpire`, the records sent during
   * the fault may have timed out.
   */
  async recover(mayExpire: boolean): Promise<Outcome> {
    if (this.#wrongInWarmUp.length > 0) return { wrong: this.#wrongInWarmUp, isFromWarmUp: true };
    const during = this.#last;
    // After a step of a transaction has failed, the application has to make a new producer.
    if (!this.#canWork)
      return { ...during, ...(mayExpire && { gaveUp: undefined }), wrong: await this.#wrong() };
    await this.#workUntilStored();
    const { stalled, gaveUp } = this.#last;
    const afterwards = gaveUp && `even after the fault ${gaveUp}`;
    return {
      wrong: await this.#wrong(),
      stalled,
      gaveUp: afterwards ?? (mayExpire ? undefined : during.gaveUp),
    };
  }

  /** Whether the producer has neither stalled nor failed in a transaction. */
  get #canWork(): boolean {
    const hasFailed = this.#kind === 'transactional' && this.#context.subject.allErrors.length > 0;
    return !hasFailed && this.#last.stalled === undefined;
  }

  /** Sends rounds of records until one is stored, or the rounds are used up. */
  async #workUntilStored(): Promise<void> {
    await this.work(1);
    for (let round = 1; round < roundsToRecover && this.#last.gaveUp && this.#canWork; round++) {
      await this.#context.client.sleep(roundPauseMs);
      await this.work(1);
    }
  }

  /** Sends records, and waits for their results. */
  async #send(streamRecords: number): Promise<Round> {
    const { client, subject } = this.#context;
    const producer = this.#producer;
    const values = await producer.send(0, 1);
    // The library chooses the partition of every second record.
    for (let more = 0; more < streamRecords; more++) {
      await client.sleep(momentMs);
      values.push(...(await producer.send(more % 2 === 0 ? 0 : undefined)));
    }
    const stalled = await producer.results();
    const [error] = [
      ...values.flatMap((value) => producer.failureOf(value) ?? []),
      ...(producer.isSettled ? [] : subject.allErrors),
    ];
    return { stalled, gaveUp: error === undefined ? undefined : `it gave up a record with "${error}"` };
  }

  /** Sends records in one transaction, and commits it, or aborts it if a record has failed. */
  async #transact(streamRecords: number): Promise<Round> {
    const notBegun = await this.#step('begin');
    if (notBegun) return notBegun;
    const before = this.#producer.sent.length;
    const sent = await this.#send(streamRecords);
    if (sent.stalled) return sent;
    const notEnded = await this.#step(sent.gaveUp ? 'abort' : 'commit');
    this.#transactions.push({
      client: this.#context.subject,
      values: this.#producer.sent.slice(before).map(({ value }) => value!),
      result: sent.gaveUp ? 'aborted' : notEnded ? 'unknown' : 'committed',
    });
    return { stalled: notEnded?.stalled, gaveUp: sent.gaveUp ?? notEnded?.gaveUp };
  }

  /** Begins, commits or aborts a transaction. Returns nothing on success, and otherwise how it has failed. */
  async #step(action: 'begin' | 'commit' | 'abort'): Promise<Round | undefined> {
    const result = await this.#producer.transaction(action);
    if (result === 'done') return undefined;
    return result === 'error'
      ? { gaveUp: `it gave up the ${action} with "${this.#context.subject.allErrors.at(-1)}"` }
      : { stalled: result };
  }

  /** Finds the violations in the stored records and in the transactions. */
  async #wrong(): Promise<Violation[]> {
    const { client, subject } = this.#context;
    const writer = { kind: this.#kind, client: subject, producer: this.#producer };
    const wrong = checkWriter(writer, await this.#topic.stored('read_uncommitted'));
    if (wrong.length > 0 || this.#transactions.length === 0) return wrong;
    // The coordinator writes the markers after its response.
    return await client.eventually(
      async () => {
        const committed = await this.#topic.stored('read_committed');
        return this.#transactions.flatMap((each) => checkTransaction(each, committed));
      },
      (found) => found.length === 0,
    );
  }
}
