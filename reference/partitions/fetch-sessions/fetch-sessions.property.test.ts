/**
 * Property: a client that keeps the last answer for each partition knows the same with a session as without
 * one.
 * Method: random commands against the real handler; before each comparison one Fetch continues the session,
 *         and one without a session asks for all partitions.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Messages } from '../../core/protocol/codec.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import { baseOffset } from '../../core/records/batch-header.ts';
import { batchOf, ReplicaRig } from '../../testing/replica-rig.ts';

const PARTITIONS = 3;
const partition = fc.nat(PARTITIONS - 1);
const command = fc.oneof(
  fc.record({ kind: fc.constant('append' as const), partition }),
  fc.record({ kind: fc.constant('seek' as const), partition, offset: fc.integer({ min: -1, max: 6 }) }),
  fc.record({ kind: fc.constant('forget' as const), partition }),
  fc.record({ kind: fc.constant('deleteTopic' as const) }),
  fc.record({ kind: fc.constant('createTopic' as const), id: fc.constantFrom('a', 'b') }),
  fc.record({ kind: fc.constant('wrongEpoch' as const), by: fc.integer({ min: 1, max: 3 }) }),
);

/** A session has other errors for a deleted topic than a Fetch without one (FSN-023). */
const GONE = [3, 100, 103];

type Known = Map<number, string>;

function read(answer: Messages['FetchResponse'], known: Known): Known {
  for (const [index, text] of known) known.set(index, text.replace(/\[.*\]/, '[]'));
  for (const { partitions } of answer.responses)
    for (const data of partitions) {
      const records = data.records ?? new Uint8Array(0);
      const bases = batchesIn(records).positions.map((at) => baseOffset(records, at));
      const { errorCode, highWatermark, logStartOffset } = data;
      known.set(
        data.partitionIndex,
        `${GONE.includes(errorCode) ? 'gone' : errorCode} ${highWatermark} ${logStartOffset} [${bases}]`,
      );
    }
  return known;
}

/** One client with a session, whose topic can be deleted and created again. */
class Client {
  readonly #rig = new ReplicaRig();
  readonly #version: number;
  readonly #offsets = new Map<number, number>();
  readonly #changed = new Set<number>();
  readonly #known: Known = new Map();
  readonly #forgotten = new Set<number>();
  #sessionId = 0;
  #epoch = 0;

  constructor(version: number) {
    this.#version = version;
    for (let index = 0; index < PARTITIONS; index++) this.#seek(index, 0);
    this.#createTopic('a');
  }

  run(one: typeof command extends fc.Arbitrary<infer Command> ? Command : never): void {
    if (one.kind === 'append') this.#append(one.partition);
    else if (one.kind === 'seek') this.#seek(one.partition, one.offset);
    else if (one.kind === 'deleteTopic') {
      if (this.#rig.image.topics.has('orders')) this.#rig.deleteTopic('orders');
    } else if (one.kind === 'createTopic') this.#createTopic(one.id);
    else if (one.kind === 'forget' && this.#offsets.size > 1) {
      if (this.#offsets.delete(one.partition)) this.#forgotten.add(one.partition);
      this.#changed.delete(one.partition);
      this.#known.delete(one.partition);
    } else if (one.kind === 'wrongEpoch' && this.#epoch > 0)
      expect(this.#fetch(this.#epoch + one.by, [], []).errorCode).toBe(71);
    this.#compare();
  }

  #compare(): void {
    const answer = this.#fetch(this.#epoch, [...this.#changed], [...this.#forgotten]);
    this.#changed.clear();
    this.#forgotten.clear();
    this.#sessionId = answer.sessionId;
    this.#epoch++;
    const all = this.#fetch(-1, [...this.#offsets.keys()], []);
    const sorted = (known: Known) => [...known].sort(([a], [b]) => a - b);
    expect(sorted(read(answer, this.#known))).toEqual(sorted(read(all, new Map())));
  }

  #fetch(sessionEpoch: number, listed: readonly number[], forgotten: readonly number[]) {
    const name = this.#version >= 13 ? { topicId: '0a'.repeat(16) } : { topic: 'orders' };
    const partitions = listed.map((index) => ({
      partition: index,
      fetchOffset: this.#offsets.get(index)!,
      partitionMaxBytes: 1_000_000,
    }));
    return this.#rig.ask('Fetch', this.#version, {
      replicaId: -1,
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 50_000_000,
      sessionId: sessionEpoch === -1 ? 0 : this.#sessionId,
      sessionEpoch,
      topics: listed.length === 0 ? [] : [{ ...name, partitions }],
      forgottenTopicsData: forgotten.length === 0 ? [] : [{ ...name, partitions: forgotten }],
    }).answer;
  }

  #seek(index: number, offset: number): void {
    this.#offsets.set(index, offset);
    this.#changed.add(index);
    this.#forgotten.delete(index);
  }

  /** Clients with topic ids see only the topic "a"; the other one has the same name. */
  #createTopic(id: string): void {
    if (this.#rig.image.topics.has('orders')) return;
    this.#rig.topic('orders', `0${id}`.repeat(16), { partitions: PARTITIONS });
  }

  #append(index: number): void {
    const topicData = [{ name: 'orders', partitionData: [{ index, records: batchOf(['a', 'b']) }] }];
    this.#rig.ask('Produce', 9, { acks: -1, timeoutMs: 0, topicData });
  }
}

test.each([7, 12, 13, 17])('Fetch version %i reads the same with a session as without', async (version) => {
  const property = fc.property(fc.array(command, { maxLength: 25 }), (commands) => {
    const client = new Client(version);
    for (const one of commands) client.run(one);
  });
  await fc.assert(property, { numRuns: 60 });
});
