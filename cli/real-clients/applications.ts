/**
 * Runs the application of one feature with a real library, and checks its result.
 *
 * Shape   each program in programs/ does the same. It prints the value of each record that it reads, with
 *         `+h` if it has its header.
 *         connect       lists the topics.
 *         produce       writes 62 keyed records of up to 200 kB in four rounds, and then 300 single ones with
 *                       acks=0.
 *         compression   writes the 62 records with each codec.
 *         idempotence   writes the 62 records with an idempotent producer.
 *         consume       reads three records.
 *         groups        reads as a member until the value `end`, commits and leaves. It runs twice at once.
 *         transactions  commits `a`, aborts `x` and leaves `y` open. A second producer with the same id
 *                       writes `b` for the `a` that a consumer has read, and commits its offset in that
 *                       transaction. All go to partition 0, because a broker without CreateTopics chooses
 *                       the number of partitions. See also `readsOffsetFirst`.
 *         admin         creates, describes, extends and deletes topics, and describes settings and a group.
 * Errors  `Broken` if the application fails, does not end in time, or has a wrong result.
 */
import type { Client } from '../../conformance/driver/client/client.ts';
import type { ClientFeature } from '../../conformance/testkit/emulated-clients/client-features.ts';
import type { KnownClient } from '../../conformance/testkit/emulated-clients/clients.ts';
import { Broken } from '../../conformance/testkit/emulated-clients/emulator.ts';
import {
  committedOffset,
  partitionCount,
  prepareTopic,
  storedValues,
} from '../../conformance/testkit/emulated-clients/preparation.ts';
import { textBatch } from '../../conformance/testkit/records/batches.ts';
import { oneRecordBatch } from '../../conformance/testkit/records/waiting-fetch.ts';
import type { Command } from './libraries.ts';
import { RunningProgram } from './running-program.ts';

/** The time limit for each step. Without it clients would retry many errors for minutes. */
const limitMs = 40_000;
/** The time in which the records of a program that has ended must arrive in the log. */
const arrivalMs = 5_000;
const intervalMs = 200;

export interface Application {
  readonly facts: KnownClient;
  readonly command: Command;
  readonly feature: ClientFeature;
  readonly server: string;
  readonly topic: string;
}

/**
 * Prepares the topic with `client`, which must have a real clock, and then runs and checks the application.
 */
export async function runApplication(client: Client, application: Application): Promise<void> {
  await prepareTopic(client, application.feature, application.topic);
  const run = new ApplicationRun(client, application);
  try {
    await run.check();
  } finally {
    run.killAll();
  }
}

/** Makes numbered values of these sizes. */
const valuesOf = (name: string, sizes: readonly number[]): string[] =>
  sizes.map((size, number) => `${name}-${number}`.padEnd(size, '.'));
const times = (count: number, size: number): number[] => Array(count).fill(size);
/** The 62 values that the producing applications write. */
const usualValues = (name: string): string[] =>
  valuesOf(name, [...times(31, 20), ...times(30, 100), 200_000]);

/** Whether the broker responds to a Produce with acks=0. */
async function answersWithoutAcks(client: Client, topic: string): Promise<boolean> {
  const connection = await client.connect(await client.leaderOf(topic, 0));
  await client.produce(topic, 0, await oneRecordBatch(client), { acks: 0, connection });
  return (await connection.receiveFrame(arrivalMs)).kind === 'frame';
}

class ApplicationRun {
  readonly #client: Client;
  readonly #application: Application;
  readonly #programs: RunningProgram[] = [];

  constructor(client: Client, application: Application) {
    this.#client = client;
    this.#application = application;
  }

  /** Runs the application, and throws `Broken` if its output or the log is wrong. */
  async check(): Promise<void> {
    const { feature, facts } = this.#application;
    if (feature === 'groups') return await this.#rebalance();
    const program = this.#start();
    await this.#awaitEnd(program);
    const read = { consume: 'a+h b+h c+h', transactions: 'a b' }[feature as string] ?? '';
    if (program.lines.join(' ') !== read)
      throw new Broken(
        `the application has read "${program.lines.join(' ')}" instead of "${read}"`,
        undefined,
        { consequence: 'records' },
      );
    if (feature === 'produce' || feature === 'idempotence') await this.#requireStored(usualValues('default'));
    if (feature === 'produce') await this.#requireStoredWithoutAcks(valuesOf('acks0', times(300, 20)));
    if (feature === 'compression') await this.#requireStored(facts.codecs.flatMap(usualValues));
    if (feature === 'transactions' && !facts.isTool) await this.#requireCommitted(0, 1n);
  }

  killAll(): void {
    for (const program of this.#programs) program.kill();
  }

  /** Starts another process of the application. */
  #start(): RunningProgram {
    const { command, feature, server, topic } = this.#application;
    this.#programs.push(new RunningProgram([...command, feature, server, topic]));
    return this.#programs.at(-1)!;
  }

  /** Waits until `step` is true. Meanwhile no program may fail. */
  async #until(what: string, step: () => Promise<boolean> | boolean): Promise<void> {
    const failed = (): RunningProgram | undefined =>
      this.#programs.find(({ ending }) => ending?.isSuccess === false);
    const isDone = await this.#client.within(limitMs, async () => !!failed() || (await step()), Boolean, {
      intervalMs,
    });
    const error = (failed() ?? this.#programs.findLast((each) => each.error))?.error;
    const cause = failed() ? 'the application fails' : `${what} within ${limitMs / 1000} s`;
    if (failed() || !isDone) throw new Broken(error ? `${cause}: ${error}` : cause);
  }

  async #awaitEnd(program: RunningProgram): Promise<void> {
    await this.#until('the application does not end', () => program.ending !== undefined);
  }

  /**
   * Waits until the topic has all these values or the time is up. Returns its values and how many are lost;
   * without a working Fetch none count as lost.
   */
  async #compareLog(written: readonly string[]): Promise<{ stored: readonly string[]; lost: number }> {
    const compare = async () => {
      const stored = (await storedValues(this.#client, this.#application.topic))?.flat() ?? written;
      return { stored, lost: written.filter((value) => !stored.includes(value)).length };
    };
    return await this.#client.within(arrivalMs, compare, ({ lost }) => lost === 0, { intervalMs });
  }

  /** Throws `Broken` if the log lacks a record that was written with acks=0. */
  async #requireStoredWithoutAcks(written: readonly string[]): Promise<void> {
    const { lost } = await this.#compareLog(written);
    if (lost === 0) return;
    const loss = `the log lacks ${lost} of the ${written.length} records that the application has written with acks=0`;
    if (await answersWithoutAcks(this.#client, this.#application.topic))
      throw new Broken(`a Produce with acks=0 is answered, and ${loss}`, 'PRD-001.1');
    throw new Broken(loss, 'PRD-001.3', { consequence: 'lost' });
  }

  /** Throws `Broken` if the log lacks a written record, or has duplicates despite idempotence. */
  async #requireStored(written: readonly string[]): Promise<void> {
    const { stored, lost } = await this.#compareLog(written);
    if (lost > 0)
      throw new Broken(
        `the log lacks ${lost} of the ${written.length} records that the application has written`,
        undefined,
        { consequence: 'lost' },
      );
    // Without idempotence a retry may store a record twice.
    if (stored.length > written.length && this.#application.feature === 'idempotence')
      throw new Broken(`the log has ${stored.length} records instead of ${written.length}`, undefined, {
        consequence: 'records',
      });
  }

  /** Throws `Broken` unless the group comes to have this committed offset. */
  async #requireCommitted(partition: number, offset: bigint): Promise<void> {
    const read = async (): Promise<bigint> =>
      await committedOffset(this.#client, this.#application.topic, partition);
    const committed = await this.#client.within(arrivalMs, read, (each) => each === offset, { intervalMs });
    if (committed !== offset)
      throw new Broken(`the group has the offset ${committed} after a commit of ${offset}`, undefined, {
        consequence: 'offset',
      });
  }

  /** Appends a record, and returns the offset after it. */
  async #append(partition: number, value: string): Promise<bigint> {
    const timestamp = BigInt((await this.#client.now()).wallMs);
    const stored = await this.#client.store(
      this.#application.topic,
      partition,
      textBatch([{ value, timestamp }]),
    );
    return stored.baseOffset + 1n;
  }

  /** Ends the member that reads this partition. */
  async #end(member: RunningProgram, partition: number): Promise<void> {
    const end = await this.#append(partition, 'end');
    await this.#until('a member does not get its last record', () => member.lines.includes('end'));
    if (this.#application.facts.isTool) member.askToEnd();
    await this.#awaitEnd(member);
    await this.#requireCommitted(partition, end);
  }

  /**
   * Checks that a second member takes over some of the partitions, and the remaining ones when the first
   * member has left.
   */
  async #rebalance(): Promise<void> {
    const first = this.#start();
    await this.#until('the first member reads nothing', () => first.lines.length >= 3);
    const length = await partitionCount(this.#client, this.#application.topic);
    if (length < 2) return await this.#end(first, 0);
    const partitions = Array.from({ length }, (_, partition) => partition);
    const appendToAll = async (label: string): Promise<void> => {
      for (const partition of partitions) await this.#append(partition, `${label}-${partition}`);
    };
    const readBy = ({ lines }: RunningProgram, label: string): number[] =>
      partitions.filter((partition) => lines.includes(`${label}-${partition}`));

    const second = this.#start();
    await this.#until('the second member reads nothing', async () => {
      await appendToAll('joining');
      return readBy(second, 'joining').length > 0;
    });
    await this.#until('two members do not share all partitions', async () => {
      await appendToAll('shared');
      const shares = [first, second].map((member) => readBy(member, 'shared'));
      return shares.every((share) => share.length > 0) && new Set(shares.flat()).size === length;
    });
    const partitionOfFirst = readBy(first, 'shared').find(
      (partition) => !readBy(second, 'joining').includes(partition),
    );
    if (partitionOfFirst === undefined) throw new Broken('two members read the same partitions');
    await this.#end(first, partitionOfFirst);
    await this.#end(second, partitionOfFirst);
  }
}
