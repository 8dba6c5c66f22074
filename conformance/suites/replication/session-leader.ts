/**
 * A fake leader of several partitions. It keeps the fetch session of a real follower.
 *
 * Shape   partitions are named `<topic>-<index>`. Each has one batch of leader epoch 0 for each offset, all
 *         of them committed.
 */

import { OFFSET_OUT_OF_RANGE, UNKNOWN_TOPIC_ID } from '../../../spec/protocol/generated/error-codes.ts';
import type {
  FetchRequest,
  FetchResponse,
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { CaseContext } from '../../case.ts';
import type { Listener } from '../../driver/client/client.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import type { Incoming } from '../../testkit/peers/own-requests.ts';
import { isApi, takeRequestsAbout } from '../../testkit/peers/own-requests.ts';
import { batch } from '../../testkit/records/batches.ts';
import type { Draft } from '../../wire/messages.ts';

interface Partition {
  logStartOffset: bigint;
  logEndOffset: bigint;
  /** The error code of the next response only. */
  errorCode?: number | undefined;
}

const pauseMs = 20;
const sessionId = 77;

type SessionEntry = FetchRequest.FetchPartition & { readonly topicId: string };

export class SessionLeader {
  readonly partitions = new Map<string, Partition>();
  /** Partitions that an incremental Fetch has listed with the values that the session had. */
  readonly listedUnchanged: string[] = [];
  /** The session epochs of all Fetch requests so far. */
  readonly epochs: number[] = [];
  /** The last Fetch, which is not answered yet. */
  waiting: Incoming<'Fetch'> | undefined;
  readonly #context: CaseContext;
  readonly #listener: Listener;
  readonly #id: number;
  readonly #topics = new Map<string, string>();
  readonly #session = new Map<string, SessionEntry>();

  private constructor(context: CaseContext, listener: Listener, id: number) {
    this.#context = context;
    this.#listener = listener;
    this.#id = id;
  }

  static async open(context: CaseContext): Promise<SessionLeader> {
    const listener = await context.client.listen();
    return new SessionLeader(context, listener, (await joinCluster(context, { listener })).id);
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

  /** The log start and end offset of each partition at this leader. */
  get wanted(): string[] {
    return [...this.partitions]
      .map(([key, one]) => `${key} ${one.logStartOffset}..${one.logEndOffset}`)
      .sort();
  }

  /**
   * The log start and fetch offset of each partition that the follower has reported, in the form of `wanted`.
   */
  get known(): string[] {
    return [...this.#session].map(([key, one]) => `${key} ${one.logStartOffset}..${one.fetchOffset}`).sort();
  }

  /** The partitions that the session has, as the follower has listed them last. */
  get listed(): SessionEntry[] {
    return [...this.#session.values()];
  }

  /** Closes the connection in place of an answer. */
  async hangUp(): Promise<void> {
    if (this.waiting) await this.#listener.hangUp(this.waiting);
    this.waiting = undefined;
    this.#session.clear();
  }

  /**
   * Answers requests until the follower has all logs, for at most 20 seconds. The case then compares `known`
   * with `wanted`.
   */
  async serve(): Promise<void> {
    const { client } = this.#context;
    const serveOnce = async (): Promise<boolean> => {
      if (this.waiting) await this.#listener.answer(this.waiting, this.#fetched(this.waiting.body));
      this.waiting = undefined;
      for (const request of await takeRequestsAbout(this.#listener, [...this.#topics].flat())) {
        if (isApi('ListOffsets')(request)) await this.#listener.answer(request, this.#offsets(request.body));
        else if (isApi('Fetch')(request)) this.#note(request);
      }
      return this.waiting !== undefined && String(this.known) === String(this.wanted);
    };
    await client.sleep(pauseMs);
    await client.within(20_000, serveOnce, Boolean, { intervalMs: pauseMs });
  }

  /** Applies a Fetch to the session. A session epoch of 0 or −1 means a full Fetch, which replaces it. */
  #note(request: Incoming<'Fetch'>): void {
    const { sessionEpoch = -1, topics, forgottenTopicsData = [] } = request.body;
    this.waiting = request;
    this.epochs.push(sessionEpoch);
    if (sessionEpoch <= 0) this.#session.clear();
    const keyOf = (topicId: string, index: number): string => `${this.#topics.get(topicId)}-${index}`;
    for (const { topicId = '', partitions } of topics) {
      for (const partition of partitions) {
        const [key, entry] = [keyOf(topicId, partition.partition), { ...partition, topicId }];
        if (String(Object.values(this.#session.get(key) ?? {})) === String(Object.values(entry)))
          this.listedUnchanged.push(key);
        this.#session.set(key, entry);
      }
    }
    for (const { topicId = '', partitions } of forgottenTopicsData)
      for (const index of partitions) this.#session.delete(keyOf(topicId, index));
  }

  /** Builds the response. An incremental one leaves out the partitions that have nothing new. */
  #fetched({ sessionEpoch }: FetchRequest): Draft<FetchResponse> {
    const responses = [...this.#session].flatMap(([key, asked]) => {
      const partition = this.partitions.get(key);
      const isQuiet =
        partition === undefined ||
        (partition.errorCode === undefined &&
          partition.logStartOffset === asked.logStartOffset &&
          partition.logEndOffset === asked.fetchOffset);
      if (isQuiet && Number(sessionEpoch) > 0) return [];
      const found = partition ? read(partition, asked.fetchOffset) : { errorCode: UNKNOWN_TOPIC_ID };
      return [{ topicId: asked.topicId, partitions: [{ partitionIndex: asked.partition, ...found }] }];
    });
    return { sessionId, responses };
  }

  #offsets(body: ListOffsetsRequest): Draft<ListOffsetsResponse> {
    const topics = body.topics.map((topic) => ({
      name: topic.name,
      partitions: topic.partitions.map(({ partitionIndex, timestamp }) => {
        const partition = this.partitions.get(`${topic.name}-${partitionIndex}`);
        const offset = timestamp === -1n ? partition?.logEndOffset : partition?.logStartOffset;
        return { partitionIndex, offset: offset ?? -1n, leaderEpoch: 0 };
      }),
    }));
    return { topics };
  }
}

function read(partition: Partition, baseOffset: bigint): Draft<FetchResponse.PartitionData> {
  const { errorCode, logStartOffset, logEndOffset: highWatermark } = partition;
  partition.errorCode = undefined;
  if (errorCode !== undefined) return { errorCode };
  if (baseOffset < logStartOffset || baseOffset > highWatermark) return { errorCode: OFFSET_OUT_OF_RANGE };
  const records =
    baseOffset < highWatermark
      ? batch([{ value: 'v' }], { baseOffset, partitionLeaderEpoch: 0 })
      : new Uint8Array(0);
  return { highWatermark, lastStableOffset: highWatermark, logStartOffset, records };
}
