/** The client under test as a producer, and the checks that most of its cases end with. */

import { CaseEnded } from '../../driver/endings.ts';
import type { ClientArgs, NewRecord } from '../../driver/subject/client-adapter.ts';
import type { CheckedId, ClientContext } from './client-case.ts';
import { expectNone, violation } from './expect-none.ts';
import { checkWrites } from './histories.ts';
import { shown } from './record-texts.ts';
import { commonSettings } from './settings.ts';
import type { Topic } from './topic.ts';

type Settings = Partial<ClientArgs<'producer.open'>>;
type Action = ClientArgs<'producer.transaction'>['action'];

/** Drives the client under test as a producer, and checks its results against the log. */
export class Producer {
  sent: NewRecord[] = [];
  readonly #context: ClientContext;
  readonly #topic: Topic;
  readonly #idempotent: boolean;

  private constructor(context: ClientContext, topic: Topic, idempotent: boolean) {
    this.#context = context;
    this.#topic = topic;
    this.#idempotent = idempotent;
  }

  /** Tells the client to open a producer, which by default is idempotent only with a transactional id. */
  static async open(context: ClientContext, topic: Topic, settings: Settings = {}): Promise<Producer> {
    const { transactionalId = null, idempotent = transactionalId !== null } = settings;
    await context.subject.call('producer.open', {
      ...commonSettings(context, topic, 'producer'),
      idempotent,
      transactionalId,
      requestTimeoutMs: 5_000,
      deliveryTimeoutMs: 15_000,
      ...settings,
    });
    return new Producer(context, topic, idempotent);
  }

  /**
   * Opens a producer and stores a record in each partition, so that it has its metadata and its producer id.
   */
  static async writing(context: ClientContext, topic: Topic, settings: Settings = {}): Promise<Producer> {
    const producer = await Producer.open(context, topic, settings);
    await producer.store(...Array.from({ length: topic.partitions }, (_, partition) => partition));
    return producer;
  }

  /**
   * Sends a new value to each of these partitions, by default one to partition 0, and returns the values. For
   * `undefined` the library chooses, if it can.
   */
  async send(...partitions: readonly (number | undefined)[]): Promise<string[]> {
    const canChoose = this.#context.subject.features.has('partitioner');
    const records = (partitions.length === 0 ? [0] : partitions).map((partition) => ({
      ...(!(partition === undefined && canChoose) && { partition: partition ?? 0 }),
      value: this.#topic.newValues(1)[0]!,
    }));
    await this.sendRecords(records);
    return records.map(({ value }) => value);
  }

  /**
   * Tells the client to send these records, without waiting for their results. Their values must differ from
   * all earlier ones.
   */
  async sendRecords(records: readonly NewRecord[]): Promise<void> {
    this.sent.push(...records);
    await this.#context.subject.call('producer.send', { topic: this.#topic.name, records });
  }

  /** Excludes the records sent so far from later checks, for a case that has deleted their topic. */
  forget(): void {
    this.sent = [];
  }

  /**
   * Sends new values as `send` does, and waits for their acknowledgement. If one fails, the case is
   * inconclusive.
   */
  async store(...partitions: readonly number[]): Promise<string[]> {
    const values = await this.send(...partitions);
    await this.#context.subject.prepares('send a record', () => this.#open.length === 0);
    const failure = values.map((value) => this.failureOf(value)).find((message) => message !== undefined);
    if (failure === undefined) return values;
    throw new CaseEnded({
      kind: 'inconclusive',
      cause: 'not-reached',
      reason: `the client had to send a record first, but it reported "${failure}"`,
    });
  }

  /** The error that the client has reported for the record with this value, if any. */
  failureOf(value: string | null): string | undefined {
    return this.#context.subject.named('failed').find((event) => event.value === value)?.message;
  }

  /** The sent records that have neither succeeded nor failed. */
  get #open(): NewRecord[] {
    const { events } = this.#context.subject;
    return this.sent.filter(
      ({ value }) => !events.some((event) => 'value' in event && event.value === value),
    );
  }

  /** Whether each sent record has succeeded or failed. */
  get isSettled(): boolean {
    return this.#open.length === 0;
  }

  /** Waits for the result of each record; returns why one has none. */
  async results(): Promise<string | undefined> {
    const { subject } = this.#context;
    const instead = await subject.until(() => this.#open.length === 0);
    if (instead === undefined || subject.errors.length > 0) return undefined;
    return `it had to report a result for ${shown(this.#open[0]!.value)}, but ${instead}`;
  }

  /** Checks that each record gets a result, and that the log agrees with the results. */
  async reportsTruly(requirement: CheckedId): Promise<void> {
    const { expect, subject } = this.#context;
    const instead = await this.results();
    subject.requireSituations();
    const stored = await this.#topic.stored('read_uncommitted');
    expectNone(expect, requirement, [
      ...checkWrites(subject, this.sent, stored, this.#idempotent),
      violation('stall', instead),
    ]);
  }

  /**
   * Checks `reportsTruly` after a transient fault, and also that the producer has not given up a record
   * (CLT-002). With `values`, only the failures of these records count.
   */
  async continues(requirement: CheckedId, values?: readonly (string | null)[]): Promise<void> {
    const { expect, subject } = this.#context;
    await this.reportsTruly(requirement);
    const [message] = [
      ...subject
        .named('failed')
        .filter(({ value }) => values?.includes(value) ?? true)
        .map((event) => event.message),
      ...(this.#open.length > 0 ? subject.errors : []),
    ];
    expectNone(expect, 'CLT-002', [message !== undefined && `it gave up a record with "${message}"`], {
      consequence: 'error',
    });
  }

  /** Begins or ends a transaction. Returns `done`, `error`, or a sentence if the client reports neither. */
  async transaction(action: Action): Promise<string> {
    const { subject } = this.#context;
    const [done, errors] = [subject.named('done').length, subject.allErrors.length];
    await subject.call('producer.transaction', { action });
    const isDone = (): boolean => subject.named('done').length > done;
    const instead = await subject.until(() => isDone() || subject.allErrors.length > errors);
    if (instead !== undefined) return `it had to ${action} or report an error, but ${instead}`;
    return isDone() ? 'done' : 'error';
  }

  /** Begins or ends a transaction as a preparation. Unless the client succeeds, the case is inconclusive. */
  async performs(action: Action): Promise<void> {
    const result = await this.transaction(action);
    if (result === 'done') return;
    const why = result === 'error' ? `it reported "${this.#context.subject.allErrors.at(-1)}"` : result;
    throw new CaseEnded({
      kind: 'inconclusive',
      cause: 'not-reached',
      reason: `the client had to ${action} a transaction first: ${why}`,
    });
  }
}
