/**
 * Writes to a tiered topic with unclean elections, reads it at drawn offsets, and gives it other replicas.
 * The remote tier then has segments of several lineages at the same offsets.
 *
 * Errors  `Violation` if a leader gives a batch that is not at the offset, or not of its own log, or loses
 *         the start of its log.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import { buildBatch } from '../../core/records/build-batch.ts';
import type { Batch } from '../checks/partition-history.ts';
import { tieredTopicConfigs, UNCLEAN_TOPIC } from '../tiered-run.ts';
import { Violation } from '../violation.ts';
import { type KnownPartition, LASTING_TOPIC } from './client.ts';
import { type Script, ScriptedClient } from './scripted-client.ts';

const TIMEOUT_MS = 1_500;
const RETRY_MS = 20;
const MOST_PAUSE_MS = 100;
const VALUE_BYTES = 200;
const MAX_BYTES = 20_000;
const ONE_IN = { read: 3, reassign: 150 };
const encoder = new TextEncoder();

export class UncleanWriter extends ScriptedClient {
  #number = 0;
  /** The end of the log, as the leader has told it last. */
  #endOffset = 0;

  protected override uses(topic: string): boolean {
    return topic === UNCLEAN_TOPIC || topic === LASTING_TOPIC;
  }

  protected *run(): Script {
    while (!this.isFinishing) {
      const to = this.partitions.find(({ topic }) => topic === UNCLEAN_TOPIC);
      if (to === undefined) yield* this.#create();
      if (to === undefined || to.leader < 0 || !(yield* this.#write(to))) {
        yield* this.refresh(RETRY_MS);
        continue;
      }
      if (this.draw('read', ONE_IN.read) === 0) yield* this.#read(to);
      if (this.draw('reassign', ONE_IN.reassign) === 0) yield* this.#reassign();
      yield* this.pause(1 + this.draw('pause', MOST_PAUSE_MS));
    }
  }

  *#create(): Script {
    const configs = [
      ...tieredTopicConfigs(this.context.isZk, 1),
      { name: 'min.insync.replicas', value: '1' },
      { name: 'unclean.leader.election.enable', value: 'true' },
    ];
    const assignments = [{ partitionIndex: 0, brokerIds: this.someBrokers(2) }];
    const topics = [{ name: UNCLEAN_TOPIC, numPartitions: -1, replicationFactor: -1, assignments, configs }];
    yield* this.call(this.anyAdministrator(), 'CreateTopics', 7, { topics, timeoutMs: TIMEOUT_MS });
  }

  *#write({ leader }: KnownPartition): Script<boolean> {
    const value = encoder.encode(`${this.name}:${++this.#number}`.padEnd(VALUE_BYTES));
    const records = buildBatch(
      { records: [{ timestamp: this.wallMs, key: null, value }] },
      this.context.ports,
    );
    const topicData = [{ name: UNCLEAN_TOPIC, partitionData: [{ index: 0, records }] }];
    const answer = yield* this.call(leader, 'Produce', 9, { acks: 1, timeoutMs: TIMEOUT_MS, topicData });
    const verdict = answer?.responses[0]?.partitionResponses[0];
    if (verdict?.errorCode !== errorCodes.NONE) return false;
    this.#endOffset = Number(verdict.baseOffset) + 1;
    return true;
  }

  *#read(from: KnownPartition): Script {
    const { leader, leaderEpoch: currentLeaderEpoch, topicId } = from;
    // Mostly near the end, where the latest election has left two lineages.
    const distance = this.draw('offset', this.draw('far', 4) === 0 ? this.#endOffset : 60);
    const fetchOffset = Math.max(0, this.#endOffset - 1 - distance);
    const partitions = [{ partition: 0, currentLeaderEpoch, fetchOffset, partitionMaxBytes: MAX_BYTES }];
    const topics = [{ topic: UNCLEAN_TOPIC, partitions }];
    const answer = yield* this.call(leader, 'Fetch', 12, { maxBytes: MAX_BYTES, sessionEpoch: -1, topics });
    const data = answer?.responses[0]?.partitions[0];
    if (data?.errorCode !== errorCodes.NONE) return yield* this.refresh();
    const history = this.context.histories.of(topicId, 0, UNCLEAN_TOPIC);
    if (data.logStartOffset !== 0)
      throw new Violation(`${history.name} begins at ${data.logStartOffset}, though no record was deleted`);
    const bytes = data.records ?? new Uint8Array(0);
    const batches = batchesIn(bytes).positions.map((at) =>
      history.written(bytes, at, `a reader of ${history.name}`),
    );
    const misplaced = batches.find(({ baseOffset }, at) => baseOffset !== fetchOffset + at);
    if (misplaced !== undefined)
      throw new Violation(
        `${history.name}: a Fetch from ${fetchOffset} has the batch at ${misplaced.baseOffset} out of order`,
      );
    this.context.counts.batchesRead += batches.length;
    if (batches.length > 0) yield* this.#checkLineage(from, batches.at(-1)!);
  }

  /** If the last batch is of the leader's log, those before it are, too. */
  *#checkLineage({ leader, leaderEpoch: currentLeaderEpoch }: KnownPartition, batch: Batch): Script {
    const partitions = [{ partition: 0, currentLeaderEpoch, leaderEpoch: batch.epoch }];
    const topics = [{ topic: UNCLEAN_TOPIC, partitions }];
    const answer = yield* this.call(leader, 'OffsetForLeaderEpoch', 4, { replicaId: -1, topics });
    const end = answer?.topics[0]?.partitions[0];
    if (end?.errorCode !== errorCodes.NONE) return;
    if (end.leaderEpoch !== batch.epoch || end.endOffset < batch.endOffset)
      throw new Violation(
        `${UNCLEAN_TOPIC}-0: broker ${leader} gives a batch of another lineage (epoch ${batch.epoch} at ${batch.baseOffset}; its epoch ${end.leaderEpoch} ends at ${end.endOffset})`,
      );
  }

  *#reassign(): Script {
    const topics = [
      { name: UNCLEAN_TOPIC, partitions: [{ partitionIndex: 0, replicas: this.someBrokers(2) }] },
    ];
    yield* this.call(this.anyAdministrator(), 'AlterPartitionReassignments', 0, {
      timeoutMs: TIMEOUT_MS,
      topics,
    });
  }
}
