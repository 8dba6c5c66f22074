/**
 * A leader of several partitions that the case plays. It keeps the fetch session of a real follower.
 *
 * Shape   partitions are named `<topic>-<index>`. Each has one batch of leader epoch 0 for each offset, all of them committed.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { CaseContext } from '../../case.ts';
import type { Listener, NodeRequest } from '../../driver/client.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { FakeBroker, unusedId } from '../../testkit/peers/fake-broker.ts';
import { takeOwn } from '../../testkit/peers/own-requests.ts';
import { batch } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';

interface Partition {
  logStartOffset: bigint;
  logEndOffset: bigint;
  /** For the next answer only. */
  errorCode?: number | undefined;
}

/** About half a minute. */
const mostLooks = 1_000;
const pauseMs = 20;
const sessionId = 77;

const rowsOf = (parent: Tree, field: string): readonly Tree[] => (parent[field] ?? []) as readonly Tree[];

export class SessionLeader {
  readonly partitions = new Map<string, Partition>();
  /** Partitions that an incremental Fetch has listed with the values that the session had. */
  readonly listedUnchanged: string[] = [];
  /** The session epochs of all Fetch requests so far. */
  readonly epochs: number[] = [];
  /** The last Fetch, which is not answered yet. */
  waiting: NodeRequest | undefined;
  readonly #context: CaseContext;
  readonly #listener: Listener;
  readonly #id: number;
  readonly #topics = new Map<string, string>();
  readonly #session = new Map<string, Tree>();

  private constructor(context: CaseContext, listener: Listener, id: number) {
    this.#context = context;
    this.#listener = listener;
    this.#id = id;
  }

  static async open(context: CaseContext): Promise<SessionLeader> {
    const listener = await context.client.listen();
    return new SessionLeader(
      context,
      listener,
      (await FakeBroker.join(context, unusedId(context), listener)).id,
    );
  }

  /** Creates a topic that the first broker of the cluster follows, and returns its partitions. */
  async lead(name: string, count: number): Promise<Partition[]> {
    const { client, cluster } = this.#context;
    const brokerIds = [this.#id, cluster.nodes[0]!];
    const assignments = Array.from({ length: count }, (_, partitionIndex) => ({ partitionIndex, brokerIds }));
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    await client.call('CreateTopics', client.version('CreateTopics', 7), { topics, timeoutMs: 30_000 });
    await untilInSync(client, name, brokerIds);
    this.#topics.set(await client.topicId(name), name);
    return assignments.map(({ partitionIndex }) => {
      const partition = { logStartOffset: 0n, logEndOffset: 0n };
      this.partitions.set(`${name}-${partitionIndex}`, partition);
      return partition;
    });
  }

  /** Where the logs begin and end. */
  get wanted(): string[] {
    return [...this.partitions]
      .map(([key, one]) => `${key} ${one.logStartOffset}..${one.logEndOffset}`)
      .sort();
  }

  /** The same, as the session has it of the follower. */
  get known(): string[] {
    return [...this.#session].map(([key, one]) => `${key} ${one.logStartOffset}..${one.fetchOffset}`).sort();
  }

  /** The partitions that the session has, as the follower has listed them last. */
  get listed(): Tree[] {
    return [...this.#session.values()];
  }

  /** Closes the connection in place of an answer. */
  async hangUp(): Promise<void> {
    if (this.waiting) await this.#listener.hangUp(this.waiting);
    this.waiting = undefined;
    this.#session.clear();
  }

  /** Answers requests until the follower has all logs, or the time is up. */
  async serve(): Promise<void> {
    for (let looks = 0; looks < mostLooks; looks++) {
      if (looks > 0 && this.waiting && String(this.known) === String(this.wanted)) return;
      await this.#context.client.sleep(pauseMs);
      if (this.waiting) await this.#listener.answer(this.waiting, this.#fetched(this.waiting.body));
      this.waiting = undefined;
      for (const request of await takeOwn(this.#listener, [...this.#topics].flat())) {
        if (request.api === 'ListOffsets') await this.#listener.answer(request, this.#offsets(request.body));
        else this.#note(request);
      }
    }
  }

  #note(request: NodeRequest): void {
    const { body } = request;
    this.waiting = request;
    this.epochs.push(Number(body.sessionEpoch));
    if (Number(body.sessionEpoch) <= 0) this.#session.clear();
    const keyOf = ({ topicId }: Tree, index: unknown): string =>
      `${this.#topics.get(String(topicId))}-${index}`;
    for (const topic of rowsOf(body, 'topics')) {
      for (const partition of rowsOf(topic, 'partitions')) {
        const [key, entry] = [keyOf(topic, partition.partition), { ...partition, topicId: topic.topicId! }];
        if (String(Object.values(this.#session.get(key) ?? {})) === String(Object.values(entry)))
          this.listedUnchanged.push(key);
        this.#session.set(key, entry);
      }
    }
    for (const topic of rowsOf(body, 'forgottenTopicsData'))
      for (const index of topic.partitions as readonly number[]) this.#session.delete(keyOf(topic, index));
  }

  #fetched({ sessionEpoch }: Tree): Tree {
    const responses = [...this.#session].flatMap(([key, asked]) => {
      const partition = this.partitions.get(key);
      const isQuiet =
        partition === undefined ||
        (partition.errorCode === undefined &&
          partition.logStartOffset === asked.logStartOffset &&
          partition.logEndOffset === asked.fetchOffset);
      if (isQuiet && Number(sessionEpoch) > 0) return [];
      const found = partition
        ? read(partition, asked.fetchOffset as bigint)
        : { errorCode: errorCodes.UNKNOWN_TOPIC_ID };
      return [{ topicId: asked.topicId!, partitions: [{ partitionIndex: asked.partition!, ...found }] }];
    });
    return { sessionId, responses };
  }

  #offsets(body: Tree): Tree {
    const topics = rowsOf(body, 'topics').map((topic) => ({
      name: topic.name!,
      partitions: rowsOf(topic, 'partitions').map(({ partitionIndex, timestamp }) => {
        const partition = this.partitions.get(`${topic.name}-${partitionIndex}`);
        const offset = timestamp === -1n ? partition?.logEndOffset : partition?.logStartOffset;
        return { partitionIndex: partitionIndex!, offset: offset ?? -1n, leaderEpoch: 0 };
      }),
    }));
    return { topics };
  }
}

function read(partition: Partition, baseOffset: bigint): Tree {
  const { errorCode, logStartOffset, logEndOffset: highWatermark } = partition;
  partition.errorCode = undefined;
  if (errorCode !== undefined) return { errorCode };
  if (baseOffset < logStartOffset || baseOffset > highWatermark)
    return { errorCode: errorCodes.OFFSET_OUT_OF_RANGE };
  const records =
    baseOffset < highWatermark
      ? batch([{ value: 'v' }], { baseOffset, partitionLeaderEpoch: 0 })
      : new Uint8Array(0);
  return { highWatermark, lastStableOffset: highWatermark, logStartOffset, records };
}
