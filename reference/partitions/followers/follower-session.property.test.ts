/**
 * Property: a follower ends with the log of its leader, with fetch sessions as without.
 * Method: random commands on two replicas with the real handler and fetcher; then some undisturbed Fetches,
 *         and both are compared.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import { batchesFrom } from '../../testing/disk-log.ts';
import { batchOf, ReplicaRig } from '../../testing/replica-rig.ts';
import { Fetchers } from './fetchers.ts';

const TOPIC = '0000000000000000000000000000000a';
const PARTITIONS = 3;
const LEADER = 1;
const FOLLOWER = 2;
const BACKOFF_MS = 5;
/** Enough for a new session, the records, and the high watermark that follows from them. */
const LAST_FETCHES = 8;

const partition = fc.nat(PARTITIONS - 1);
const command = fc.oneof(
  fc.record({ kind: fc.constant('append' as const), partition }),
  fc.record({ kind: fc.constant('delete records' as const), partition }),
  fc.record({ kind: fc.constant('fetch' as const) }),
  fc.record({ kind: fc.constant('lose the request' as const) }),
  fc.record({ kind: fc.constant('lose the answer' as const) }),
  fc.record({ kind: fc.constant('lose the session' as const) }),
  fc.record({ kind: fc.constant('restart the follower' as const) }),
  fc.record({ kind: fc.constant('next leader epoch' as const) }),
);
type Command = typeof command extends fc.Arbitrary<infer One> ? One : never;

interface Question {
  readonly version: number;
  readonly request: Messages['FetchRequest'];
  readonly answered: (answer: Messages['FetchResponse'] | undefined) => void;
}

class Replicas {
  readonly #config: Readonly<Record<string, string>>;
  readonly #leader: ReplicaRig;
  #follower!: ReplicaRig;
  #fetchers!: Fetchers;
  #question: Question | undefined;
  #leaderEpoch = 0;

  constructor(sessions: number) {
    this.#config = {
      'max.incremental.fetch.session.cache.slots': String(sessions),
      'replica.fetch.wait.max.ms': '0',
      'replica.fetch.backoff.ms': String(BACKOFF_MS),
    };
    this.#leader = new ReplicaRig(this.#config, { id: LEADER });
    this.#start();
  }

  perform(one: Command): void {
    if (one.kind === 'append') {
      const topicData = [
        { name: 'orders', partitionData: [{ index: one.partition, records: batchOf(['a', 'b']) }] },
      ];
      this.#leader.ask('Produce', 9, { acks: 1, timeoutMs: 0, topicData });
    } else if (one.kind === 'delete records') {
      const partitions = [{ partitionIndex: one.partition, offset: -1 }];
      this.#leader.ask('DeleteRecords', 2, { topics: [{ name: 'orders', partitions }], timeoutMs: 0 });
    } else if (one.kind === 'restart the follower') {
      this.#follower.disk.kill();
      this.#start(this.#follower);
    } else if (one.kind === 'next leader epoch') {
      this.#leaderEpoch += 1;
      this.#publish();
    } else this.#fetch(one.kind);
  }

  /** Log start, high watermark, log end and records of each partition. */
  get logs(): readonly [leader: unknown, follower: unknown] {
    for (let fetches = 0; fetches < LAST_FETCHES; fetches++) this.#fetch('fetch');
    const [leader, follower] = [this.#leader, this.#follower].map(({ logs }) =>
      Array.from({ length: PARTITIONS }, (_, number) => {
        const log = logs.get('orders', number)!;
        const { logStartOffset, highWatermark, logEndOffset } = log;
        const bytes = Buffer.concat(batchesFrom(log, logStartOffset)).toString('hex');
        return { logStartOffset, highWatermark, logEndOffset, bytes };
      }),
    );
    return [leader, follower];
  }

  #fetch(fate: 'fetch' | 'lose the request' | 'lose the answer' | 'lose the session'): void {
    this.#follower.advance(2 * BACKOFF_MS);
    this.#leader.advance(2 * BACKOFF_MS);
    this.#fetchers.turn(this.#follower.now);
    const question = this.#question;
    if (question === undefined) return;
    this.#question = undefined;
    const { version, request, answered } = question;
    if (fate === 'lose the request') {
      answered(undefined);
      return;
    }
    const sessionId = fate === 'lose the session' && request.sessionId > 0 ? 0x7fff_ffff : request.sessionId;
    const { answer } = this.#leader.ask('Fetch', version, { ...request, sessionId });
    answered(fate === 'lose the answer' ? undefined : answer);
  }

  #start(before?: ReplicaRig): void {
    this.#follower = new ReplicaRig(this.#config, {
      id: FOLLOWER,
      ...(before && { disk: before.disk, startMs: before.now.monotonicMs }),
    });
    this.#question = undefined;
    const ask = (version: number, request: never, answered: Question['answered']): void => {
      this.#question = { version, request, answered };
    };
    const follower = this.#follower;
    this.#fetchers = new Fetchers({
      nodeId: FOLLOWER,
      replicas: follower.replicas,
      config: () => follower.config,
      brokerEpoch: () => FOLLOWER * 10,
      channelTo: () => ({
        ask: (_api, version, request, answered) =>
          ask(version, request as never, (answer) => answered(answer as never, follower.now)),
        close: () => undefined,
      }),
    });
    this.#publish();
  }

  #publish(): void {
    const delta = new MetadataDelta();
    for (let number = 0; number < PARTITIONS; number++) delta.partitionChanged(TOPIC, number);
    for (const rig of [this.#leader, this.#follower]) {
      for (const id of [LEADER, FOLLOWER]) rig.broker(id);
      const replicas = [LEADER, FOLLOWER];
      rig.topic('orders', TOPIC, {
        replicas,
        leader: LEADER,
        leaderEpoch: this.#leaderEpoch,
        partitions: PARTITIONS,
      });
    }
    this.#fetchers.publish(delta, this.#follower.image, this.#follower.now);
  }
}

test.each([0, 1000])(
  'with up to %i fetch sessions a follower ends with the log of its leader',
  async (sessions) => {
    const property = fc.property(fc.array(command, { maxLength: 30 }), (commands) => {
      const replicas = new Replicas(sessions);
      for (const one of commands) replicas.perform(one);
      const [leader, follower] = replicas.logs;
      expect(follower).toEqual(leader);
    });
    await fc.assert(property, { numRuns: 100 });
  },
);
