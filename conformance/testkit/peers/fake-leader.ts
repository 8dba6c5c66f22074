/**
 * The leader of a partition, played by the case: a real follower fetches from it a log that the case makes up.
 *
 *     const leader = await FakeLeader.of(context, topicName());
 *     leader.epochs = [0, 0, 0]; // three records of leader epoch 0
 *     const position = await leader.until(({ fetchOffset }) => fetchOffset === 3n);
 *
 * Shape   partition 0 of a new topic. Requests arrive only while `until` waits, and get the answers of a correct leader. The one that it
 *         has found is answered by the next call, with the log from before.
 * Errors  `until` returns the last position if none is as wanted; the case checks it.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { CaseContext } from '../../case.ts';
import type { Listener, NodeRequest } from '../../driver/client.ts';
import { lastOffset, parseBatches } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import { absentBroker, nextLeaderEpoch } from '../admin/leader-epochs.ts';
import { batch, concat } from '../records/batches.ts';
import { endOf, type Log } from '../records/log-scripts.ts';
import { createOn, FakeBroker, unusedId } from './fake-broker.ts';
import { takeOwn } from './own-requests.ts';

/** What a follower says in a Fetch. */
export interface Position {
  readonly fetchOffset: bigint;
  /** The leader epoch of its last record, or −1. */
  readonly lastFetchedEpoch: number;
  readonly currentLeaderEpoch: number;
}

/** About a minute, because a look without news takes this time. */
const mostLooks = 3_000;
const pauseMs = 20;

export class FakeLeader {
  readonly #context: CaseContext;
  readonly #listener: Listener;
  readonly topic: string;
  /** A broker that helps to raise the leader epoch. */
  readonly #absent: number;
  /** Its log. */
  batches: Log = [];
  /** At most so many batches are in one answer. */
  batchesInAnswer = Number.POSITIVE_INFINITY;
  leaderEpoch = 0;
  logStartOffset = 0n;
  highWatermark = 0n;
  /** The positions in all Fetch requests so far. */
  readonly positions: Position[] = [];
  #answers: (readonly [NodeRequest, Tree])[] = [];

  private constructor(context: CaseContext, listener: Listener, topic: string, absent: number) {
    this.#context = context;
    this.#listener = listener;
    this.topic = topic;
    this.#absent = absent;
  }

  /** Registers a broker, and creates a topic that it leads and that the first broker of the cluster follows. */
  static async of(
    context: CaseContext,
    topic: string,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<FakeLeader> {
    const { client, cluster } = context;
    const listener = await client.listen();
    const { id } = await FakeBroker.join(context, unusedId(context), listener);
    const leader = new FakeLeader(context, listener, topic, await absentBroker(context));
    const replicas = [id, cluster.nodes[0]!];
    await createOn(context, topic, replicas, replicas, configs);
    return leader;
  }

  /** Makes its log one batch with one record for each of these leader epochs, from offset 0 on. */
  set epochs(epochs: readonly number[]) {
    this.batches = epochs.flatMap((partitionLeaderEpoch, at) => {
      const place = { baseOffset: BigInt(at), partitionLeaderEpoch };
      return parseBatches(batch([{ value: `record of epoch ${partitionLeaderEpoch}` }], place));
    });
  }

  /** Answers the Fetch that `until` has found now, with these fields of the partition in place of the right ones. */
  async answerWith(fields: Tree): Promise<void> {
    for (const [request] of this.#answers.splice(0))
      await this.#listener.answer(request, this.#answerTo(request, fields));
  }

  /** Leads on in the next leader epoch, which the metadata of the follower have afterwards. */
  async nextEpoch(): Promise<void> {
    this.leaderEpoch = await nextLeaderEpoch(this.#context, this.topic, this.#absent);
  }

  /** Answers requests until the follower asks from such a position, and returns it. */
  async until(isWanted: (position: Position) => boolean): Promise<Position | undefined> {
    for (let looks = 0; looks < mostLooks; looks++) {
      const found = (await this.#look()).find(isWanted);
      if (found) return found;
    }
    return this.positions.at(-1);
  }

  /** Sends the answers that are due, and returns the positions in new requests. */
  async #look(): Promise<readonly Position[]> {
    // A follower that gets no records asks again at once. Real leaders let it wait.
    if (this.positions.at(-1)?.fetchOffset === this.#endOffset) await this.#context.client.sleep(pauseMs);
    for (const [request, answer] of this.#answers) await this.#listener.answer(request, answer);
    const requests = await takeOwn(this.#listener, [
      this.topic,
      await this.#context.client.topicId(this.topic),
    ]);
    this.#answers = requests.map((request) => [request, this.#answerTo(request)]);
    const found = requests.filter(({ api }) => api === 'Fetch').flatMap(positionsIn);
    this.positions.push(...found);
    return found;
  }

  get #endOffset(): bigint {
    return endOf(this.batches);
  }

  #answerTo({ api, body }: NodeRequest, changed: Tree = {}): Tree {
    const isFetch = api === 'Fetch';
    const topics = (body.topics as readonly Tree[]).map((topic) => ({
      ...topic,
      partitions: (topic.partitions as readonly Tree[]).map((asked) =>
        isFetch ? { ...this.#fetched(asked), ...changed } : this.#listed(asked),
      ),
    }));
    return isFetch ? { responses: topics } : { topics };
  }

  readonly #fetched = (asked: Tree): Tree => {
    const partitionIndex = asked.partition!;
    const { fetchOffset, lastFetchedEpoch, currentLeaderEpoch } = positionOf(asked);
    if (currentLeaderEpoch >= 0 && currentLeaderEpoch < this.leaderEpoch)
      return { partitionIndex, errorCode: errorCodes.FENCED_LEADER_EPOCH };
    if (fetchOffset < this.logStartOffset)
      return { partitionIndex, errorCode: errorCodes.OFFSET_OUT_OF_RANGE };
    const { highWatermark, logStartOffset } = this;
    const found = { partitionIndex, highWatermark, lastStableOffset: highWatermark, logStartOffset };
    const common = this.#endOf(lastFetchedEpoch);
    const isDiverging = common.epoch < lastFetchedEpoch || common.endOffset < fetchOffset;
    if (lastFetchedEpoch >= 0 && isDiverging) return { ...found, divergingEpoch: common };
    return { ...found, records: this.#recordsFrom(fetchOffset) };
  };

  readonly #listed = ({ partitionIndex, timestamp }: Tree): Tree => ({
    partitionIndex: partitionIndex!,
    offset: timestamp === -1n ? this.#endOffset : this.logStartOffset,
    leaderEpoch: this.leaderEpoch,
  });

  /** The largest epoch up to this one that has records, and the offset behind them. */
  #endOf(epoch: number): { readonly epoch: number; readonly endOffset: bigint } {
    const upTo = this.batches.filter(({ partitionLeaderEpoch }) => partitionLeaderEpoch <= epoch);
    return { epoch: upTo.at(-1)?.partitionLeaderEpoch ?? epoch, endOffset: endOf(upTo) };
  }

  #recordsFrom(offset: bigint): Uint8Array {
    const behind = this.batches.filter((one) => lastOffset(one) >= offset);
    return concat(...behind.slice(0, this.batchesInAnswer).map(({ bytes }) => bytes));
  }
}

const positionsIn = ({ body }: NodeRequest): readonly Position[] =>
  (body.topics as readonly Tree[]).flatMap((topic) => (topic.partitions as readonly Tree[]).map(positionOf));

const positionOf = (partition: Tree): Position => ({
  fetchOffset: partition.fetchOffset as bigint,
  lastFetchedEpoch: partition.lastFetchedEpoch as number,
  currentLeaderEpoch: partition.currentLeaderEpoch as number,
});
