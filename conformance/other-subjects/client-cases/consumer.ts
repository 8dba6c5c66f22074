/**
 * The client under test as a consumer in a group of its own, and the checks that most of its cases end with.
 */

import type { Expect } from '../../driver/checks/expect.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { ClientArgs } from '../../driver/subject/client-adapter.ts';
import { untilCommitted } from '../../testkit/groups/classic-member.ts';
import type { CheckedId, ClientContext } from './client-case.ts';
import { expectNone, type Violation, violation } from './expect-none.ts';
import { isSame } from './histories.ts';
import { foreignRecord, positionsOf } from './position/observed.ts';
import { commonSettings } from './settings.ts';
import type { Topic, TopicRecord } from './topic.ts';

/**
 * Drives the client under test as a consumer in a group of its own, and checks the records that it delivers.
 */
export class Consumer {
  readonly group: string;
  readonly #context: ClientContext;
  readonly #topic: Topic;
  #hasFailed = false;

  /** Names the group, and registers a final check of the position. The client starts with `open`. */
  constructor(context: ClientContext, topic: Topic) {
    this.#context = context;
    this.#topic = topic;
    this.group = context.topicName('group');
    context.testBed.finalChecks.push(() => this.#checkPosition());
  }

  /** Opens a consumer of the topic, without waiting for records. */
  static async open(
    context: ClientContext,
    topic: Topic,
    settings: Partial<ClientArgs<'consumer.open'>> = {},
  ): Promise<Consumer> {
    const consumer = new Consumer(context, topic);
    await consumer.open(settings);
    return consumer;
  }

  /** Writes three records to each partition, opens a consumer, and waits until it has read them. */
  static async reading(...[context, topic, settings]: Parameters<typeof Consumer.open>): Promise<Consumer> {
    for (let partition = 0; partition < topic.partitions; partition++) await topic.write(3, partition);
    const consumer = await Consumer.open(context, topic, settings);
    await consumer.catchUp();
    return consumer;
  }

  /** Tells the client to consume the topic, by default with `read_uncommitted` and the reset `earliest`. */
  async open(settings: Partial<ClientArgs<'consumer.open'>> = {}): Promise<void> {
    await this.#context.subject.call('consumer.open', {
      ...commonSettings(this.#context, this.#topic, 'consumer'),
      topic: this.#topic.name,
      group: this.group,
      isolation: 'read_uncommitted',
      reset: 'earliest',
      ...settings,
    });
  }

  /** The records that the client has delivered so far. */
  get delivered(): TopicRecord[] {
    return this.#context.subject.named('record');
  }

  /** The records of the topic that it has not delivered. */
  get missing(): TopicRecord[] {
    const { delivered } = this;
    return this.#topic.records.filter((record) => !delivered.some((one) => isSame(one, record)));
  }

  /** The first record at or after its position. */
  get #due(): TopicRecord | undefined {
    const positions = positionsOf(this.#context.subject, this.#topic);
    return this.#topic.records.find(({ partition, offset }) => offset >= positions[partition]!.offset);
  }

  /** The violations of the partitions in which it has delivered a record at the wrong position. */
  get #misplaced(): Violation[] {
    return positionsOf(this.#context.subject, this.#topic).flatMap(({ violation }) => violation ?? []);
  }

  /** The first delivered record that the topic has never had. */
  get #foreign(): TopicRecord | undefined {
    const known = [...this.#topic.records, ...this.#topic.truncated];
    return this.delivered.find((record) => !known.some((one) => isSame(one, record)));
  }

  /**
   * Reports a wrong position in a case that is about something else, under CLT-097 (a consumer continues at
   * its position or committed offset). If the case has replaced records, only the case can judge them.
   */
  #checkPosition(): void {
    if (this.#hasFailed || this.#foreign || this.#misplaced.length === 0) return;
    expectNone(this.#context.expect.undeclared as Expect<CheckedId>, 'CLT-097', this.#misplaced);
  }

  /** Waits until it has delivered all records of the topic, as a preparation of the case. */
  async catchUp(): Promise<void> {
    await this.#context.subject.prepares('read the records of the topic', () => this.missing.length === 0);
  }

  /**
   * Commits this offset of partition 0 for the group, as an earlier member would have. The records below it
   * must then not be delivered.
   */
  async startsAt(offset: number): Promise<void> {
    const { client } = this.#context;
    const partitions = [{ partitionIndex: 0, committedOffset: BigInt(offset) }];
    const body = { groupId: this.group, topics: [{ name: this.#topic.name, partitions }] };
    await untilCommitted(client, async () => {
      const { topics } = await client.call('OffsetCommit', 7, body);
      return asList(asList(topics)[0]!.partitions).map(({ errorCode }) => errorCode);
    });
    this.#topic.records = this.#topic.records.filter(
      (record) => record.partition !== 0 || record.offset >= offset,
    );
  }

  /** The committed offset of partition 0. */
  async committed(): Promise<number> {
    const body = { groupId: this.group, topics: [{ name: this.#topic.name, partitionIndexes: [0] }] };
    const { topics } = await this.#context.client.call('OffsetFetch', 7, body);
    return Number(asList(asList(topics)[0]?.partitions)[0]?.committedOffset ?? -1);
  }

  /**
   * Waits for the records of the topic. Returns what was wrong about those that came, and why others did not
   * come.
   */
  async outcome(): Promise<{
    readonly wrong: string[];
    readonly violations: Violation[];
    readonly instead: string | undefined;
  }> {
    const { subject } = this.#context;
    const instead = await subject.until(
      () => this.#due === undefined || this.#foreign !== undefined || this.#misplaced.length > 0,
    );
    subject.requireSituations();
    const violations: Violation[] = this.#foreign
      ? [await foreignRecord(subject, this.#topic, this.#foreign)]
      : this.#misplaced;
    this.#hasFailed ||= violations.length > 0;
    return {
      violations,
      wrong: violations.map(({ message }) => message),
      instead:
        instead &&
        `it had to deliver offset ${this.#due!.offset} of partition ${this.#due!.partition}, but ${instead}`,
    };
  }

  /**
   * Checks the requirement, which holds if the consumer delivers the right records or reports an error. An
   * error in place of the records violates CLT-001 instead: a consumer recovers by itself from a transient
   * fault.
   */
  async continues(requirement: CheckedId): Promise<void> {
    const { expect, subject } = this.#context;
    const { violations, instead } = await this.outcome();
    const hasError = subject.errors.length > 0;
    const silent = !hasError && instead && `${instead}, and reported no error`;
    expectNone(expect, requirement, [...violations, violation('stall', silent)]);
    expectNone(expect, 'CLT-001', [violation('error', hasError && instead)]);
  }

  /**
   * Waits for `isDone`, and returns whether it came true. If not, the requirement is violated, or CLT-001 if
   * the consumer has reported an error.
   */
  async comesTo(
    requirement: CheckedId,
    what: string,
    isDone: () => boolean | Promise<boolean>,
  ): Promise<boolean> {
    const { expect, subject } = this.#context;
    const instead = await subject.until(isDone);
    const failure = instead && `it had to ${what}, but ${instead}`;
    expectNone(expect, requirement, [violation('stall', subject.errors.length === 0 && failure)]);
    expectNone(expect, 'CLT-001', [violation('error', subject.errors.length > 0 && failure)]);
    return instead === undefined;
  }

  /**
   * Checks the requirement, which holds only if the consumer delivers the right records, whatever it reports.
   */
  async delivers(requirement: CheckedId): Promise<void> {
    const { violations, instead } = await this.outcome();
    expectNone(this.#context.expect, requirement, [...violations, violation('stall', instead)]);
  }

  /** Checks the requirement, which holds if the consumer reports an error and delivers no record. */
  async reportsError(requirement: CheckedId): Promise<void> {
    const { expect, subject } = this.#context;
    const instead = await subject.until(() => subject.errors.length > 0 || this.delivered.length > 0);
    subject.requireSituations();
    const [first] = this.delivered;
    expectNone(expect, requirement, [
      violation('records', first && `it delivered offset ${first.offset}`),
      violation('stall', instead && `it had to report an error, but ${instead}`),
    ]);
  }
}
