/**
 * A reader of one partition after another, from the first record on, as a consumer without a group.
 *
 * Errors  `Violation` if a record is left out or changes, if the high watermark of one leader goes back, or
 *         if a position that was read up to does not exist any more.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import { batchAt } from '../checks/partition-history.ts';
import { Violation } from '../violation.ts';
import { Client, type KnownPartition, LASTING_TOPIC } from './client.ts';

const FETCH_VERSION = 17;
const LIST_OFFSETS_VERSION = 9;
const LATEST = -1;
const MAX_WAIT_MS = 200;
const MAX_BYTES = 20_000;
/** After so many requests the reader goes to another partition. */
const STAY = 60;
const RETRY_MS = 20;

type PartitionData = Messages['FetchResponse']['responses'][number]['partitions'][number];

export class Reader extends Client {
  #from: KnownPartition | undefined;
  #position = 0;
  #left = 0;
  /** The highest end that a leader has shown, and the high watermark that the current one showed last. */
  #latest = 0;
  #shown = { leaderEpoch: -1, highWatermark: 0 };

  act(): void {
    const from = this.#from && this.current(this.#from);
    if (from === undefined || this.#left-- <= 0) this.#begin();
    else if (from.leader < 0) this.learn(RETRY_MS);
    else if (
      from.topic === LASTING_TOPIC &&
      (this.#left % 3 === 0 || from.leaderEpoch > this.#shown.leaderEpoch)
    )
      this.#findEnd(from);
    else this.#fetch(from);
  }

  #begin(): void {
    const lasting = this.partitions.filter(({ topic }) => topic === LASTING_TOPIC);
    this.#from = this.pick('partition', this.draw('topic', 2) === 0 ? lasting : this.partitions);
    this.#position = this.#from === undefined ? 0 : this.#historyOf(this.#from).deletableEnd;
    this.#left = STAY;
    this.#latest = 0;
    this.#shown = { leaderEpoch: -1, highWatermark: 0 };
    this.learn(RETRY_MS);
  }

  #fetch(from: KnownPartition): void {
    const { topicId, partition, leader, leaderEpoch: currentLeaderEpoch } = from;
    const asked = {
      partition,
      currentLeaderEpoch,
      fetchOffset: this.#position,
      partitionMaxBytes: MAX_BYTES,
    };
    const topics = [{ topicId, partitions: [asked] }];
    const body = { maxWaitMs: MAX_WAIT_MS, minBytes: 1, maxBytes: MAX_BYTES, sessionEpoch: -1, topics };
    this.ask(leader, 'Fetch', FETCH_VERSION, body, (answer, now) => {
      const data = answer?.responses[0]?.partitions[0];
      if (data?.errorCode === errorCodes.NONE) this.#read(from, data, now);
      else if (data?.errorCode === errorCodes.OFFSET_OUT_OF_RANGE) this.#lostPosition(from, now);
      else this.learn(RETRY_MS);
    });
  }

  #read(from: KnownPartition, data: PartitionData, now: Now): void {
    this.#checkHighWatermark(from, Number(data.highWatermark));
    const history = this.#historyOf(from);
    const bytes = data.records ?? new Uint8Array(0);
    for (const at of batchesIn(bytes).positions) {
      const batch = batchAt(bytes, at);
      const isNext = batch.baseOffset <= this.#position && this.#position < batch.endOffset;
      if (!isNext && batch.baseOffset > history.deletableEnd)
        throw new Violation(
          `${history.name}: the batch at ${batch.baseOffset} follows offset ${this.#position - 1}`,
        );
      history.written(bytes, at, `a reader of ${history.name}`);
      history.promised(batch, 'was read');
      this.#position = batch.endOffset;
      this.context.counts.batchesRead++;
    }
    this.wakeAtMs = now.monotonicMs + 1;
  }

  /**
   * With the epoch in the request, only the leader that the reader means answers. In ZooKeeper mode this can
   * be another process: a broker that returns before a controller misses it leads in the same epoch, from the
   * high watermark of its checkpoint.
   */
  #checkHighWatermark({ leaderEpoch, topic, partition }: KnownPartition, highWatermark: number): void {
    const isSameLeader = !this.context.isZk && leaderEpoch === this.#shown.leaderEpoch;
    if (isSameLeader && highWatermark < this.#shown.highWatermark)
      throw new Violation(
        `${topic}-${partition}: the high watermark of leader epoch ${leaderEpoch} goes from ${this.#shown.highWatermark} to ${highWatermark}`,
      );
    this.#shown = { leaderEpoch, highWatermark };
  }

  /** Only records that were deleted may be missing. */
  #lostPosition(from: KnownPartition, now: Now): void {
    const history = this.#historyOf(from);
    if (this.#position >= history.deletableEnd && this.#position > 0)
      throw new Violation(`${history.name} was read up to ${this.#position}, which is out of range now`);
    this.#position = history.deletableEnd;
    this.wakeAtMs = now.monotonicMs + RETRY_MS;
  }

  /** The latest offset never goes back, also when the leader changes (KIP-207). */
  #findEnd(from: KnownPartition): void {
    const { topic, partition: partitionIndex, leader, leaderEpoch: currentLeaderEpoch } = from;
    const topics = [{ name: topic, partitions: [{ partitionIndex, currentLeaderEpoch, timestamp: LATEST }] }];
    const body = { replicaId: -1, isolationLevel: 0, topics };
    this.ask(leader, 'ListOffsets', LIST_OFFSETS_VERSION, body, (answer, now) => {
      const { errorCode, offset } = answer?.topics[0]?.partitions[0] ?? {};
      if (errorCode !== errorCodes.NONE) {
        this.learn(RETRY_MS);
        return;
      }
      const latest = Number(offset);
      if (latest < this.#latest)
        throw new Violation(
          `${topic}-${partitionIndex}: the latest offset goes from ${this.#latest} to ${latest}`,
        );
      this.#latest = latest;
      if (currentLeaderEpoch > this.#shown.leaderEpoch)
        this.#shown = { leaderEpoch: currentLeaderEpoch, highWatermark: latest };
      this.wakeAtMs = now.monotonicMs + 1;
    });
  }

  #historyOf({ topicId, partition, topic }: KnownPartition) {
    return this.context.histories.of(topicId, partition, topic);
  }
}
