/**
 * What every client has to be able to do in a group. Records have values that occur once, so that it is known
 * which member read what.
 *
 * Shape   `joinAndLeave` has the steps on a running broker and leaves one member behind; `survivesRestart`
 *         comes after the restart.
 * Errors  a step that does not succeed in time is the sentence in its result; the steps after it are not
 *         tried.
 */

import { pollInRealTime } from '../../conformance/driver/real-time-waits.ts';
import { buildBatch } from '../../conformance/wire/batch.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import type { GroupClient, StartMember } from './clients.ts';
import type { Feature, Results } from './features.ts';
import { RunningMember } from './running-member.ts';

const partitions = 4;
/** Longer than the session timeout of a killed member and the start of a slow client together. */
const patienceMs = 60_000;

/** A topic that gets one record in each partition at a time. */
class Rounds {
  readonly all: string[][] = [];
  readonly #topic: string;
  readonly #bootstrap: string;

  constructor(bootstrap: string, topic: string) {
    this.#bootstrap = bootstrap;
    this.#topic = topic;
  }

  async next(): Promise<string[]> {
    const raw = await RawClient.connect(this.#bootstrap);
    const values = Array.from({ length: partitions }, (_, partition) => `r${this.all.length}-p${partition}`);
    const partitionData = values.map((value, index) => ({
      index,
      records: buildBatch({ records: [{ key: null, value, timestamp: BigInt(Date.now()) }] }),
    }));
    const topicData = [{ name: this.#topic, partitionData }];
    // It has a leader.
    for (let partition = 0; partition < partitions; partition++) await raw.endOffset(this.#topic, partition);
    const { responses } = await raw.call('Produce', 9, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 30_000,
      topicData,
    });
    const codes = ((responses as Tree[])[0]!.partitionResponses as Tree[]).map(({ errorCode }) => errorCode);
    if (codes.some((code) => code !== 0)) throw new Error(`Produce answered the errors ${codes}`);
    raw.close();
    this.all.push(values);
    return values;
  }
}

async function until(what: string, members: readonly RunningMember[], isTrue: () => boolean): Promise<void> {
  const read = (): boolean => {
    if (isTrue()) return true;
    for (const member of members) member.check();
    return false;
  };
  const { timedOut } = await pollInRealTime(read, Boolean, { timeoutMs: patienceMs });
  if (timedOut) throw new Error(`${what}: not within ${patienceMs / 1_000} s`);
}

const hasAll = (values: readonly string[], ...members: readonly RunningMember[]): boolean =>
  values.every((value) => members.some((member) => member.values().has(value)));

export class GroupScenario {
  readonly results: Results = {};
  readonly client: GroupClient;
  readonly #start: StartMember;
  readonly #topic: string;
  readonly #server: string;
  readonly #rounds: Rounds;
  readonly #members = new Set<RunningMember>();
  #left: RunningMember | undefined;

  constructor(client: GroupClient, start: StartMember, server: string) {
    this.client = client;
    this.#start = start;
    this.#server = server;
    this.#topic = `groups-${client.name.replace(/[^a-z0-9]+/gi, '-')}`;
    this.#rounds = new Rounds(server, this.#topic);
  }

  async joinAndLeave(): Promise<void> {
    const raw = await RawClient.connect(this.#server);
    await raw.createTopic(this.#topic, partitions);
    raw.close();
    await this.#steps([
      ['reads a topic from its beginning', () => this.#readFromBeginning()],
      ['two members share the partitions', () => this.#share()],
      ['takes over from a killed member', () => this.#takeOver()],
      ['continues at the committed offsets', () => this.#continue()],
      ['static member returns without a rebalance', () => this.#static()],
    ]);
  }

  async survivesRestart(): Promise<void> {
    if (this.#left === undefined) return;
    const left = this.#left;
    await this.#steps([
      [
        'continues after a restart of the broker',
        async () => {
          const values = await this.#rounds.next();
          await until('the records after the restart', [left], () => hasAll(values, left));
        },
      ],
    ]);
  }

  /** Ends all programs that are left. */
  async end(): Promise<void> {
    for (const member of this.#members) await member.kill();
  }

  async #steps(steps: readonly (readonly [Feature, () => Promise<void>])[]): Promise<void> {
    for (const [feature, step] of steps) {
      if (this.client.lacks?.includes(feature)) {
        this.results[feature] = 'not supported';
        continue;
      }
      try {
        await step();
        this.results[feature] = 'yes';
      } catch (error) {
        this.results[feature] = `no: ${(error as Error).message}`;
        this.#left = undefined;
        return;
      }
    }
  }

  #member(group = this.#topic, instance?: string): RunningMember {
    const who = {
      server: this.#server,
      topic: this.#topic,
      group,
      ...(instance === undefined ? {} : { instance }),
    };
    const member = new RunningMember(this.#start(who));
    this.#members.add(member);
    return member;
  }

  async #readFromBeginning(): Promise<void> {
    await this.#rounds.next();
    await this.#rounds.next();
    const first = this.#member();
    this.#left = first;
    await until('the first records', [first], () => hasAll(this.#rounds.all.flat(), first));
  }

  /** Produces until two members have read one round between them. */
  async #shared(one: RunningMember, other: RunningMember): Promise<void> {
    const both = [one, other];
    const deadline = performance.now() + patienceMs;
    for (;;) {
      const values = await this.#rounds.next();
      await until('the records of a round', both, () => hasAll(values, ...both));
      if (both.every((member) => values.some((value) => member.values().has(value)))) return;
      if (performance.now() > deadline) throw new Error('one of two members gets no partition');
    }
  }

  async #share(): Promise<void> {
    const second = this.#member();
    await this.#shared(this.#left!, second);
    const [first] = [this.#left!];
    this.#left = second;
    await this.#onlyOnce(first, second);
    await first.kill();
  }

  /** After a rebalance each record has one reader. */
  async #onlyOnce(one: RunningMember, other: RunningMember): Promise<void> {
    const values = await this.#rounds.next();
    await until('the records of a round', [one, other], () => hasAll(values, one, other));
    const twice = values.filter((value) => one.values().has(value) && other.values().has(value));
    if (twice.length > 0) throw new Error(`both members read ${twice.join(', ')}`);
  }

  async #takeOver(): Promise<void> {
    const survivor = this.#left!;
    const values = await this.#rounds.next();
    await until('the partitions of the killed member', [survivor], () => hasAll(values, survivor));
  }

  async #continue(): Promise<void> {
    await this.#left!.leave();
    const expected = await this.#rounds.next();
    const next = this.#member();
    this.#left = next;
    await until('the records after the committed offsets', [next], () => hasAll(expected, next));
    const others = next.records.filter(({ value }) => !expected.includes(value));
    if (others.length > 0) throw new Error(`it read ${others.length} records that were committed`);
  }

  /** In a group of its own: the second member keeps its partitions while the first one is away. */
  async #static(): Promise<void> {
    const group = `${this.#topic}-static`;
    const [first, second] = [this.#member(group, 'first'), this.#member(group, 'second')];
    await this.#shared(first, second);
    const before = await this.#partitionsOf(first, second);
    // With the consumer protocol the place of a killed member is free only after its session timeout.
    if (this.client.protocol === 'consumer') await first.leave();
    else await first.kill();
    const again = this.#member(group, 'first');
    const after = await this.#partitionsOf(again, second);
    await again.kill();
    await second.kill();
    if (before !== after) throw new Error(`the partitions changed from ${before} to ${after}`);
  }

  async #partitionsOf(one: RunningMember, other: RunningMember): Promise<string> {
    const values = await this.#rounds.next();
    await until('the records of a round', [one, other], () => hasAll(values, one, other));
    return values.map((value) => (one.values().has(value) ? 1 : 2)).join('');
  }
}
