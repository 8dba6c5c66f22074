/**
 * A fake leader of a partition. A real follower fetches from it a log that the case makes
 * up.
 *
 *     const leader = await FakeLeader.of(context, topicName());
 *     leader.epochs = [0, 0, 0]; // three records of leader epoch 0
 *     await leader.untilCopied();
 *
 * Shape   partition 0 of a new topic. Requests arrive only during a wait, and get the answers of a correct
 *         leader. The Fetch that ends a wait is answered by the next one, from the log as it was when that
 *         Fetch arrived.
 * Errors  `waitFor` and `eventually` time out after a minute, as those of the client do.
 */

import { FENCED_LEADER_EPOCH, OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import type {
  FetchRequest,
  FetchResponse,
  ListOffsetsRequest,
} from '../../../spec/protocol/generated/message-types.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Listener, NodeRequest } from '../../driver/client/client.ts';
import type { Awaited } from '../../driver/waits.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { lastOffset, parseBatches } from '../../wire/batch.ts';
import type { Draft } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { absentBroker, nextLeaderEpoch } from '../admin/leader-epochs.ts';
import { batch, concat } from '../records/batches.ts';
import { endOffsetAfter, type Log } from '../records/log-scripts.ts';
import { createOnBrokers, FakeBroker, listenersAt } from './fake-broker.ts';
import { joinCluster } from './join-cluster.ts';
import type { Incoming } from './own-requests.ts';
import { isApi, takeRequestsAbout, whileServing } from './own-requests.ts';

/** The offset and the epochs in a follower's Fetch. */
export interface Position {
  readonly fetchOffset: bigint;
  /** The leader epoch of its last record, or −1. */
  readonly lastFetchedEpoch: number;
  readonly currentLeaderEpoch: number;
}

type Fetched = Draft<FetchResponse.PartitionData>;

const pauseMs = 20;

export class FakeLeader {
  readonly #context: CaseContext;
  readonly #id: number;
  #listener: Listener;
  readonly topic: string;
  /** A broker that helps to raise the leader epoch. */
  readonly #absent: number;
  /** The log of the fake leader. */
  batches: Log = [];
  /** The most batches in one response. */
  batchesInAnswer = Number.POSITIVE_INFINITY;
  leaderEpoch = 0;
  logStartOffset = 0n;
  highWatermark = 0n;
  /** The error codes of its next ListOffsets responses. */
  listOffsetsErrors: number[] = [];
  /** The positions in all Fetch requests so far. */
  readonly positions: Position[] = [];
  #answers: (readonly [NodeRequest, Tree])[] = [];

  private constructor(context: CaseContext, id: number, listener: Listener, topic: string, absent: number) {
    this.#context = context;
    this.#id = id;
    this.#listener = listener;
    this.topic = topic;
    this.#absent = absent;
  }

  /**
   * Registers a broker, and creates a topic that it leads and that the first broker of the cluster follows.
   */
  static async of(
    context: CaseContext,
    topic: string,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<FakeLeader> {
    const { client, cluster } = context;
    const listener = await client.listen();
    const { id } = await joinCluster(context, { listener });
    const leader = new FakeLeader(context, id, listener, topic, await absentBroker(context));
    const replicas = [id, cluster.nodes[0]!];
    await createOnBrokers(context, topic, replicas, replicas, configs);
    return leader;
  }

  /** Makes its log one batch with one record for each of these leader epochs, from offset 0 on. */
  set epochs(epochs: readonly number[]) {
    this.batches = epochs.flatMap((partitionLeaderEpoch, at) => {
      const place = { baseOffset: BigInt(at), partitionLeaderEpoch };
      return parseBatches(batch([{ value: `record of epoch ${partitionLeaderEpoch}` }], place));
    });
  }

  /**
   * Answers the Fetch that ended the last wait, with these fields of the partition in place of the right
   * ones.
   */
  async answerWith(fields: Fetched): Promise<void> {
    for (const [request] of this.#answers.splice(0))
      await this.#listener.answer(request, this.#answerTo(request, fields));
  }

  /** Raises the leader epoch, and waits until Metadata shows it. This broker stays the leader. */
  async nextEpoch(): Promise<void> {
    this.leaderEpoch = await nextLeaderEpoch(this.#context, this.topic, this.#absent);
  }

  /** Registers at the KRaft controller with another port, and closes the former one. */
  async changeAddress(): Promise<void> {
    const former = this.#listener;
    this.#listener = await this.#context.client.listen();
    this.#answers = [];
    await former.close();
    const broker = await FakeBroker.open(this.#context, this.#id);
    await broker.register('first', { listeners: listenersAt(this.#listener) });
  }

  /**
   * Serves until a new Fetch comes from such a position, by default from any, and returns the position for
   * the check that follows.
   */
  async eventually(isDone: (position: Position) => boolean = () => true): Promise<Position | undefined> {
    const seen = this.positions.length;
    const read = async () => this.positions.slice(seen).find(isDone);
    const found = await this.#context.client.eventually(
      read,
      Boolean,
      whileServing(async () => await this.#serve()),
    );
    return found ?? this.positions.slice(seen).at(-1);
  }

  /**
   * Serves the follower until it fetches at a position for which `isDone` holds, and returns that position.
   */
  async waitFor(awaited: Awaited, isDone: (position: Position) => boolean = () => true): Promise<Position> {
    const seen = this.positions.length;
    const read = async () => this.positions.slice(seen).find(isDone);
    return await this.#context.client.waitFor(
      awaited,
      read,
      Boolean,
      whileServing(async () => await this.#serve()),
    );
  }

  /** Serves until the follower sends ListOffsets, which the next wait answers from the log as it is now. */
  async untilListOffsets(): Promise<void> {
    await this.#context.client.waitFor(
      preparation('a ListOffsets request of the follower'),
      async () => this.#answers.some(([request]) => request.api === 'ListOffsets'),
      Boolean,
      whileServing(async () => await this.#serve()),
    );
  }

  /** Serves until the follower fetches from the end of the log. */
  async untilCopied(promisedBy: RequirementId = 'REP-011'): Promise<void> {
    const end = this.#endOffset;
    await this.waitFor(
      promised(promisedBy, `a Fetch from offset ${end}`),
      ({ fetchOffset }) => fetchOffset === end,
    );
  }

  /** Sends the answers that are due, and notes the positions in new requests. */
  async #serve(): Promise<void> {
    // A follower that gets no records asks again at once. Real leaders let it wait.
    if (this.positions.at(-1)?.fetchOffset === this.#endOffset) await this.#context.client.sleep(pauseMs);
    for (const [request, answer] of this.#answers) await this.#listener.answer(request, answer);
    const requests = await takeRequestsAbout(this.#listener, [
      this.topic,
      await this.#context.client.topicId(this.topic),
    ]);
    this.#answers = requests.map((request) => [request, this.#answerTo(request)]);
    this.positions.push(...requests.filter(isApi('Fetch')).flatMap(positionsIn));
  }

  get #endOffset(): bigint {
    return endOffsetAfter(this.batches);
  }

  /**
   * Builds the response to a follower's ListOffsets or Fetch. `changed` replaces fields of each fetched
   * partition.
   */
  #answerTo(request: NodeRequest, changed: Fetched = {}): Tree {
    if (isApi('ListOffsets')(request))
      return {
        topics: request.body.topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(this.#listed),
        })),
      };
    if (!isApi('Fetch')(request)) return {};
    const responses = request.body.topics.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((asked) => ({ ...this.#fetched(asked), ...changed })),
    }));
    return { responses };
  }

  readonly #fetched = (asked: FetchRequest.FetchPartition): Fetched => {
    const partitionIndex = asked.partition;
    const { fetchOffset, lastFetchedEpoch, currentLeaderEpoch } = positionOf(asked);
    if (currentLeaderEpoch >= 0 && currentLeaderEpoch < this.leaderEpoch)
      return { partitionIndex, errorCode: FENCED_LEADER_EPOCH };
    if (fetchOffset < this.logStartOffset) return { partitionIndex, errorCode: OFFSET_OUT_OF_RANGE };
    const { highWatermark, logStartOffset } = this;
    const found = { partitionIndex, highWatermark, lastStableOffset: highWatermark, logStartOffset };
    const common = this.#endOf(lastFetchedEpoch);
    const isDiverging = common.epoch < lastFetchedEpoch || common.endOffset < fetchOffset;
    // Apache Kafka 2.8 gives up a partition whose records are null.
    if (lastFetchedEpoch >= 0 && isDiverging)
      return { ...found, divergingEpoch: common, records: new Uint8Array(0) };
    return { ...found, records: this.#recordsFrom(fetchOffset) };
  };

  readonly #listed = ({ partitionIndex, timestamp }: ListOffsetsRequest.ListOffsetsPartition): Tree => {
    const errorCode = this.listOffsetsErrors.shift();
    if (errorCode !== undefined) return { partitionIndex, errorCode, offset: 0n };
    const offset = timestamp === -1n ? this.#endOffset : this.logStartOffset;
    return { partitionIndex, offset, leaderEpoch: this.leaderEpoch };
  };

  /** The largest epoch up to this one that has records, and the offset behind them. */
  #endOf(epoch: number): { readonly epoch: number; readonly endOffset: bigint } {
    const upTo = this.batches.filter(({ partitionLeaderEpoch }) => partitionLeaderEpoch <= epoch);
    return { epoch: upTo.at(-1)?.partitionLeaderEpoch ?? epoch, endOffset: endOffsetAfter(upTo) };
  }

  /** The bytes of the batches that one response has from this offset on. */
  #recordsFrom(offset: bigint): Uint8Array {
    const behind = this.batches.filter((one) => lastOffset(one) >= offset);
    return concat(...behind.slice(0, this.batchesInAnswer).map(({ bytes }) => bytes));
  }
}

/** Returns the position of each partition in a Fetch request. */
const positionsIn = ({ body }: Incoming<'Fetch'>): readonly Position[] =>
  body.topics.flatMap(({ partitions }) => partitions.map(positionOf));

/** Returns the fetch offset and the epochs of one partition of a Fetch request. */
const positionOf = ({
  fetchOffset,
  lastFetchedEpoch = -1,
  currentLeaderEpoch = -1,
}: FetchRequest.FetchPartition): Position => ({ fetchOffset, lastFetchedEpoch, currentLeaderEpoch });
