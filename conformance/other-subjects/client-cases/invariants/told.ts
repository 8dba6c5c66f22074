/**
 * Collects what the responses have told the clients of one proxy, such as leaders, epochs and offsets. A
 * request is judged by that, and not by the real state of the cluster, which its client may not know yet.
 *
 * Shape   pure. It only grows, so a request that was already on its way is never judged by a later response.
 */

import { asList } from '../../../driver/client/destinations.ts';
import { lastOffset, type ParsedBatch, readBatches } from '../../../wire/batch.ts';
import type { Tree, Value } from '../../../wire/tree.ts';
import { errorsIn, partitionsIn } from '../proxy/answers.ts';
import type { Exchange } from '../proxy/proxy-connection.ts';

/** The place of a batch in its log. */
interface Span {
  readonly first: number;
  readonly last: number;
  readonly epoch: number;
}

export interface ToldPartition {
  /** Its leaders, and the replicas that a leader has offered for reading. */
  readonly brokers: Set<unknown>;
  highestEpoch: number;
  /**
   * The highest offset at which a consumer may continue, such as the end of a fetched batch, a committed
   * offset or a result of ListOffsets.
   */
  reach: number;
  highWatermark: number;
  /** The batches that Fetch responses have returned. */
  readonly spans: Map<string, Span>;
  /** By producer id and epoch: when it was last added to a transaction. */
  readonly addedMs: Map<string, number>;
}

/** The batches in a partition of a request or response. */
export const batchesOf = (row: Tree): readonly ParsedBatch[] =>
  row.records instanceof Uint8Array ? readBatches(row.records).batches : [];

/** The largest of these numbers, with −1 for a missing one. */
const highest = (...values: readonly (Value | undefined)[]): number =>
  Math.max(...values.map((value) => Number(value ?? -1)));

export class Told {
  /** By topic id. */
  readonly topicNames = new Map<unknown, string>();
  readonly coordinators = new Set<unknown>();
  /** By broker and session id: the highest epoch that has had a response. */
  readonly sessions = new Map<string, number>();
  /** By member id: the generations that it has joined. */
  readonly generations = new Map<unknown, Set<unknown>>();
  /** By producer id: the epochs that responses have given it. */
  readonly producerEpochs = new Map<unknown, number[]>();
  /** By producer id: when the last EndTxn that succeeded was sent. */
  readonly endedMs = new Map<unknown, number>();
  /** A position was outside the log, records that were read are gone, or a topic was replaced. */
  hasLoss = false;
  /** A compressed batch was fetched. That explains an error, because a library may lack the codec. */
  hasCompressedBatch = false;
  readonly #partitions = new Map<string, ToldPartition>();

  /** The name of a topic in a message, which may give only its id. */
  nameOf({ name, topic, topicId }: Tree): string | undefined {
    return name || topic ? String(name || topic) : this.topicNames.get(topicId);
  }

  /** Returns what the client was told about a partition, and creates that record on first use. */
  partition(topic: Tree, index: number): ToldPartition {
    const key = `${this.nameOf(topic)} ${index}`;
    const known = this.#partitions.get(key) ?? {
      ...{ brokers: new Set(), spans: new Map(), addedMs: new Map() },
      ...{ highestEpoch: -1, reach: -1, highWatermark: -1 },
    };
    this.#partitions.set(key, known);
    return known;
  }

  /** Notes what a response has told the client. */
  learn(exchange: Exchange, response: Tree): void {
    const { api, node, request, arrivedMs } = exchange;
    if (api === 'Metadata') for (const topic of asList(response.topics)) this.#learnTopic(topic);
    for (const { topic, index, row } of partitionsIn(response))
      this.#learnPartition(exchange, this.partition(topic, index), row);
    if (api === 'FindCoordinator')
      for (const { nodeId } of [response, ...asList(response.coordinators)]) this.coordinators.add(nodeId);
    if (api === 'Fetch') {
      const session = `${node} ${response.sessionId || request.sessionId}`;
      this.sessions.set(session, highest(this.sessions.get(session), request.sessionEpoch));
    }
    if (api === 'JoinGroup') {
      const earlier = this.generations.get(response.memberId) ?? [];
      this.generations.set(response.memberId, new Set([...earlier, response.generationId]));
    }
    if (response.errorCode !== 0) return;
    const { producerId, producerEpoch } = response;
    if (producerId !== undefined)
      this.producerEpochs.set(producerId, [
        ...(this.producerEpochs.get(producerId) ?? []),
        Number(producerEpoch),
      ]);
    if (api === 'EndTxn')
      this.endedMs.set(request.producerId, highest(this.endedMs.get(request.producerId), arrivedMs));
  }

  /** Notes the id of a topic, and whether it has replaced a topic of the same name. */
  #learnTopic({ name, topicId, errorCode }: Tree): void {
    if (errorCode || topicId === undefined || this.topicNames.has(topicId)) return;
    this.hasLoss ||= [...this.topicNames.values()].includes(String(name));
    this.topicNames.set(topicId, String(name));
  }

  /** Notes the brokers, epochs and offsets that a response has stated for a partition. */
  #learnPartition({ api, request, answeredMs }: Exchange, known: ToldPartition, row: Tree): void {
    const hint = (row.currentLeader ?? {}) as Tree;
    for (const broker of [row.leaderId, hint.leaderId, row.preferredReadReplica]) known.brokers.add(broker);
    const end = api === 'OffsetForLeaderEpoch' ? { ...row, epoch: row.leaderEpoch } : row.divergingEpoch;
    const { epoch: endedEpoch, endOffset } = (end ?? {}) as Tree;
    const isCutOff = ({ last, epoch }: Span): boolean =>
      epoch <= Number(endedEpoch) && last >= Number(endOffset);
    const isEnd = Number(endOffset ?? -1) >= 0;
    this.hasLoss ||=
      errorsIn(row).includes('OFFSET_OUT_OF_RANGE') || (isEnd && [...known.spans.values()].some(isCutOff));
    for (const batch of batchesOf(row)) {
      const span = {
        first: Number(batch.baseOffset),
        last: Number(lastOffset(batch)),
        epoch: batch.partitionLeaderEpoch,
      };
      known.spans.set(Object.values(span).join(), span);
      known.reach = Math.max(known.reach, span.last + 1);
      known.highestEpoch = Math.max(known.highestEpoch, span.epoch);
      this.hasCompressedBatch ||= batch.codec !== 'none';
    }
    const listed = (row.oldStyleOffsets ?? []) as readonly bigint[];
    known.reach = highest(
      known.reach,
      row.offset,
      row.committedOffset,
      row.logStartOffset,
      endOffset,
      ...listed,
    );
    known.highWatermark = highest(known.highWatermark, row.highWatermark);
    known.highestEpoch = highest(
      known.highestEpoch,
      row.leaderEpoch,
      hint.leaderEpoch,
      row.committedLeaderEpoch,
    );
    if (api !== 'AddPartitionsToTxn' || row.partitionErrorCode !== 0) return;
    const { producerId = request.v3AndBelowProducerId, producerEpoch = request.v3AndBelowProducerEpoch } =
      asList(request.transactions)[0] ?? {};
    known.addedMs.set(`${producerId} ${producerEpoch}`, answeredMs!);
  }
}
