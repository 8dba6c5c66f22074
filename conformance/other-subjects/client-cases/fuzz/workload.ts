/**
 * Drives the producers and the consumer group of one scenario, as their application would. Each client has a
 * process of its own.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { CreatedTopic } from '../../../driver/client/client.ts';
import { CaseEnded } from '../../../driver/endings.ts';
import type { ClientContext, Variation } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { Producer } from '../producer.ts';
import type { RunningClient } from '../running-client.ts';
import type { Topic } from '../topic.ts';
import type { PlannedFaults } from './planned-faults.ts';
import { type CallName, partitionCount, type Step } from './steps.ts';

type Kind = 'plain' | 'idempotent' | 'transactional';

export interface Writer {
  readonly kind: Kind;
  readonly client: RunningClient;
  readonly producer: Producer;
}

export interface Transaction {
  readonly client: RunningClient;
  readonly values: readonly string[];
  readonly result: 'committed' | 'aborted' | 'unknown';
}

/** A client has neither done what it had to, nor reported an error. */
export class Stalled extends Error {
  readonly client: RunningClient;

  constructor(client: RunningClient, message: string) {
    super(message);
    this.client = client;
  }
}

const adapterOperationsOf = {
  seek: ['consumer.seek'],
  pause: ['consumer.pause', 'consumer.resume'],
  'stay-paused': ['consumer.pause'],
  resume: ['consumer.resume'],
  commit: ['consumer.commit'],
  subscribe: ['consumer.subscribe'],
} as const;
/** Enough for a library to have sent a record, or to have given a fetched one to the application. */
const momentMs = 50;

export class Workload {
  readonly writers: Writer[] = [];
  readonly transactions: Transaction[] = [];
  /** All members that the group has had, and those that run. */
  readonly members: RunningClient[] = [];
  running: RunningClient[] = [];
  /** The kinds of producers in use; `undefined` for one that the library lacks. */
  readonly #current = new Map<Kind, Writer | undefined>();
  readonly #context: ClientContext;
  readonly #topic: Topic;
  readonly #faults: PlannedFaults;
  #variation: Variation = { consumer: {}, producer: {}, metadataMaxAgeMs: 2_000 };
  #mostMembers = 2;
  /** The values that were sent in the open transaction. */
  #values: string[] | undefined;
  /** The running streams of records. Each resolves to the error that has ended it, if any. */
  readonly #streams: Promise<unknown>[] = [];
  #secondTopic: CreatedTopic | undefined;

  constructor(context: ClientContext, topic: Topic, faults: PlannedFaults) {
    this.#context = context;
    this.#topic = topic;
    this.#faults = faults;
  }

  /** Applies a step that changes the settings of the clients that start later. */
  configure(step: Step): void {
    const { noteGap, testBed } = this.#context;
    const variation = this.#variation;
    if (step.do === 'most-members') this.#mostMembers = step.count;
    if (step.do === 'metadata-age') this.#variation = { ...variation, metadataMaxAgeMs: step.ms };
    if (step.do !== 'set') return;
    const { client, name, value } = step;
    const offered = new Map(Object.entries(testBed.library.settings[client] ?? {}));
    if (offered.get(name)?.includes(value))
      this.#variation = { ...variation, [client]: { ...variation[client], [name]: value } };
    else noteGap('not-offered', `the setting ${name}=${value}, which the adapter does not offer`, []);
  }

  /** Starts another member, and waits until it has asked to join. */
  async startMember(): Promise<void> {
    if (this.running.length >= this.#mostMembers) return;
    const { proxy, testBed } = this.#context;
    const subject = this.members.length === 0 ? this.#context.subject : testBed.newClient(proxy);
    this.members.push(subject);
    this.running.push(subject);
    const joins = proxy.sent('JoinGroup').length;
    await Consumer.open({ ...this.#context, subject, variation: this.#variation }, this.#topic, {
      isolation: 'read_committed',
    });
    await this.until(
      subject,
      'join its group',
      () => proxy.sent('JoinGroup').length > joins || subject.allErrors.length > 0,
    );
  }

  /**
   * Kills the oldest running consumer. The last events of the member must be known before it can commit any
   * more, or its records would look skipped.
   */
  async killMember(): Promise<void> {
    const { client } = this.#context;
    const member = this.running.shift();
    if (member === undefined) return;
    this.#faults.dropsCommits = true;
    await client.sleep(2 * momentMs);
    await member.collect();
    await member.process.kill();
    await client.sleep(momentMs);
    this.#faults.dropsCommits = false;
  }

  /** Removes the members from their group, as a coordinator does whose members have paused for too long. */
  async removeMembers(): Promise<void> {
    const { client, proxy } = this.#context;
    const synced = proxy
      .sent('SyncGroup')
      .slice(-this.#mostMembers)
      .map(({ request }) => request);
    const members = synced.map(({ memberId }) => ({ memberId: memberId! }));
    if (members.length > 0) await client.request('LeaveGroup', 3, { groupId: synced[0]!.groupId!, members });
  }

  /**
   * Lets the application of the oldest member make a call. A seek returns to a record that it has delivered.
   */
  async call(name: CallName): Promise<void> {
    const { client, noteGap, testBed, topicName } = this.#context;
    const needed = name === 'stay-paused' ? adapterOperationsOf.pause : adapterOperationsOf[name];
    const lacking = needed.find((operation) => !testBed.library.operations.has(operation));
    if (lacking !== undefined)
      return noteGap('not-offered', `${lacking}, which the adapter does not offer`, []);
    const [member] = this.running;
    await member?.collect();
    const target = member?.named('record').at(-2);
    if (member === undefined || (name === 'seek' && target === undefined)) return;
    const topics = [this.#topic.name, topicName('second')];
    if (name === 'subscribe') this.#secondTopic ??= await client.createTopic(topics[1]!);
    for (const operation of adapterOperationsOf[name]) {
      const offsets = target && [{ partition: target.partition, offset: target.offset }];
      await member.call(operation, name === 'seek' ? { offsets } : name === 'subscribe' ? { topics } : {});
      await client.sleep(momentMs);
    }
  }

  /** Waits for the streams, commits the open transaction, and resumes the members that have paused. */
  async endOpenWork(): Promise<void> {
    for (const error of await Promise.all(this.#streams)) if (error !== undefined) throw error;
    if (this.#values) await this.transact('commit', []);
    for (const member of this.running) {
      const last = member.calls.findLast(({ operation }) =>
        adapterOperationsOf.pause.some((each) => each === operation),
      );
      if (last?.operation === 'consumer.pause') await member.call('consumer.resume', {});
    }
  }

  /** Sends one record after another while the next steps run. */
  async stream(kind: Kind, records: number, namesPartition: boolean): Promise<void> {
    const writer = await this.#writer(kind);
    const sendAll = async ({ producer }: Writer): Promise<void> => {
      for (let sent = 0; sent < records; sent++) {
        await producer.send(namesPartition ? sent % partitionCount : undefined);
        await sleep(momentMs / 2);
      }
    };
    if (writer) this.#streams.push(sendAll(writer).catch((error: unknown) => error));
  }

  /** Starts this producer, or waits for its results. */
  async settle(kind: Kind): Promise<void> {
    const writer = await this.#writer(kind);
    if (writer !== undefined) await this.results(writer);
  }

  /**
   * Sends one record to each partition, and returns the values. The first record has a call of its own, so
   * that the second batch follows one that is in flight. It waits for the results of earlier steps, but not
   * for its own.
   */
  async send(kind: Kind, partitions: readonly number[], bytes = 0): Promise<string[]> {
    const writer = await this.#writer(kind);
    if (writer === undefined || partitions.length === 0) return [];
    await this.results(writer);
    const first = this.#topic.newValues(1).map((value) => value.padEnd(bytes, '.'));
    await writer.producer.sendRecords([{ partition: partitions[0]!, value: first[0]! }]);
    await this.#context.client.sleep(momentMs);
    return partitions.length === 1
      ? first
      : [...first, ...(await writer.producer.send(...partitions.slice(1)))];
  }

  /**
   * Waits until the producer has reported the result of every record. A producer that has reported an error
   * may stall.
   */
  async results({ client, producer }: Writer): Promise<void> {
    await this.until(client, 'report the result of a record', () => producer.isSettled).catch(
      (error: unknown) => {
        if (!(error instanceof Stalled) || client.allErrors.length === 0) throw error;
      },
    );
  }

  /**
   * Sends records to these partitions in a transaction, and ends it as `end` says. After an error the
   * application makes a new producer, which aborts what is open. After `begin` the transaction stays open.
   */
  async transact(end: 'begin' | 'commit' | 'abort', partitions: readonly number[]): Promise<void> {
    const writer = await this.#writer('transactional');
    if (writer === undefined) return;
    if (this.#values || (await this.#step(writer, 'begin'))) {
      const values = [...(this.#values ?? []), ...(await this.send('transactional', partitions))];
      await this.results(writer);
      const action = writer.client.hasComplained ? 'abort' : end;
      this.#values = action === 'begin' ? values : undefined;
      if (action === 'begin') return;
      const isDone = await this.#step(writer, action);
      const result = action === 'abort' ? 'aborted' : isDone ? 'committed' : 'unknown';
      this.transactions.push({ client: writer.client, values, result });
    }
    if (!writer.client.hasComplained) return;
    await writer.client.process.kill();
    this.#current.delete('transactional');
  }

  /**
   * Waits until `isDone` holds, or throws `Stalled`. Each fault that a client meets restarts the time limit.
   */
  async until(client: RunningClient, what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await isDone())) {
      const { count } = this.#faults;
      const instead = await client.until(async () => (await isDone()) || this.#faults.count > count);
      if (instead !== undefined) throw new Stalled(client, `it had to ${what}, but ${instead}`);
    }
  }

  /** Begins, commits or aborts a transaction, and says whether the client has reported success. */
  async #step({ client }: Writer, action: 'begin' | 'commit' | 'abort'): Promise<boolean> {
    const [done, errors] = [client.named('done').length, client.allErrors.length];
    const isDone = (): boolean => client.named('done').length > done;
    await client.call('producer.transaction', { action });
    await this.until(client, `${action} a transaction`, () => isDone() || client.allErrors.length > errors);
    return isDone();
  }

  /** Returns the current producer of this kind, and opens it on first use. */
  async #writer(kind: Kind): Promise<Writer | undefined> {
    if (!this.#current.has(kind)) this.#current.set(kind, await this.#open(kind));
    return this.#current.get(kind);
  }

  /** Starts a new client as a producer of this kind; `undefined` if the library lacks it. */
  async #open(kind: Kind): Promise<Writer | undefined> {
    const { proxy, testBed, topicName } = this.#context;
    if (kind === 'transactional' && !testBed.library.operations.has('producer.transaction')) return undefined;
    const client = testBed.newClient(proxy);
    const transactionalId = kind === 'transactional' ? topicName('transaction') : null;
    try {
      const context = { ...this.#context, subject: client, variation: this.#variation };
      const settings = { idempotent: kind !== 'plain', transactionalId };
      const producer = await Producer.open(context, this.#topic, settings);
      this.writers.push({ kind, client, producer });
      return this.writers.at(-1);
    } catch (error) {
      if (error instanceof CaseEnded && error.ending.kind === 'inapplicable') return undefined;
      throw error;
    }
  }
}
