/**
 * Checks in every case the offsets in the responses to Produce, Fetch and ListOffsets. The case has created
 * its topics, so their logs begin at 0, and its own requests show where they must end (log-end.ts). A call
 * `wrong(rule, field, expected)` reports a field with the requirement that it violates. `end.claim` records
 * what a field says about the end of the log, for a comparison with other fields. A finding with
 * `needsFailure` could also be a race, and counts only if the case fails afterwards.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { controlTypeOf, parseBatches, readBatches } from '../../wire/batch.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { asList } from '../client/destinations.ts';
import type { TranscriptFrame } from '../client/transcript.ts';
import { batchHeaders } from './batch-headers.ts';
import type { ClusterView } from './cluster-view.ts';
import type { LogContradiction } from './contradictions.ts';
import { LogEnd } from './log-end.ts';
import { RecordBytes } from './record-bytes.ts';
import {
  detail,
  type Exchange,
  type Report,
  reporterOf,
  type SentRequest,
  type WrongResponse,
} from './wrong-response.ts';

/** A partition of a request. */
interface Asked {
  readonly partition: string;
  readonly row: Tree;
  readonly end: LogEnd;
  /** The lower bound of the end when the request was sent, and the offsets that the request may take. */
  readonly least: number;
  readonly count: number;
}

const wrongOffsetEffect = { consequence: 'offset', reach: 'data' } as const;
/** A transaction that is older than this may have timed out, which adds a marker without any request. */
const shortestTimeoutMs = 500;
const latest = -1n;
const earliest = -2n;

export class PartitionOffsets {
  readonly #report: Report;
  readonly #view: ClusterView;
  readonly #hasOneBroker: boolean;
  readonly #topics = new Set<string | undefined>();
  readonly #bytes = new RecordBytes();
  readonly #ends = new Map<string, LogEnd>();
  readonly #asked = new WeakMap<TranscriptFrame, Map<string, Asked | undefined>>();
  /** By partition and node, the log start offsets that a later Fetch can still refute. */
  readonly #starts = new Map<string, Map<string, WrongResponse>>();

  constructor(report: Report, view: ClusterView, hasOneBroker: boolean) {
    this.#report = report;
    this.#view = view;
    this.#hasOneBroker = hasOneBroker;
  }

  /** The responses that are wrong about the end of a partition. */
  get wrongEnds(): WrongResponse[] {
    return [...this.#ends.values()].flatMap((end) => end.wrongResponses);
  }

  /**
   * The ways in which the logs contradict what was acknowledged. Wrong offsets come first, because the
   * records at them cannot be compared.
   */
  get contradictions(): LogContradiction[] {
    const endContradictions = [...this.#ends.values()].flatMap((end) => end.contradiction ?? []);
    return [...new Set([...endContradictions, ...this.#bytes.contradictions])];
  }

  /** Begins to track a topic that is about to be created. */
  creating(topic: string): void {
    this.#topics.add(topic);
  }

  /**
   * Updates the bounds of the partitions' ends for a request, and remembers its partitions for the response.
   */
  sent({ api, body, sent }: SentRequest): void {
    if (api === 'AddPartitionsToTxn')
      for (const { name, partitions } of asList(body.v3AndBelowTopics))
        for (const index of asList(partitions))
          this.#endOf(`${name}-${index}`).beginning(body.v3AndBelowProducerId, sent.atMs);
    if (api === 'EndTxn' || api === 'InitProducerId')
      for (const end of this.#ends.values()) end.ending((id) => api !== 'EndTxn' || id === body.producerId);

    if (!['Produce', 'Fetch', 'ListOffsets'].includes(api) || !isOfClient(body)) return;
    const asked = new Map<string, Asked | undefined>();
    for (const [partition, row] of this.#partitionsIn(body)) {
      const end = this.#endOf(partition);
      const { headers, isWhole } = batchHeaders(row.records);
      this.#bytes.sending(row.records);
      const count = end.sending(headers, isWhole);
      for (const { isTransactional, producerId } of headers)
        if (isTransactional) end.beginning(producerId, sent.atMs);
      // A response does not say which of two entries for one partition it answers.
      asked.set(
        partition,
        asked.has(partition) ? undefined : { partition, row, end, least: end.least, count },
      );
    }
    this.#asked.set(sent, asked);
  }

  /**
   * Checks the offsets of each tracked partition in a response. `isSteady` means that nothing but the
   * requests of clients has changed the partitions.
   */
  check(exchange: Exchange, isSteady: boolean): void {
    const all = this.#asked.get(exchange.sent);
    if (!all || exchange.response.errorCode) return;
    for (const [partition, row] of this.#partitionsIn(exchange.response)) {
      const asked = all.get(partition);
      const error = errorName(Number(row.errorCode)) ?? '';
      if (asked && isSteady && error.endsWith('_LEADER_EPOCH'))
        this.#view.epochRefused(exchange, partition, asked.row.currentLeaderEpoch, error);
      if (!asked || row.errorCode !== 0) continue;
      asked.end.ending((_, beganMs) => (exchange.received.atMs ?? 0) - beganMs > shortestTimeoutMs);
      if (exchange.api === 'Produce') this.#checkProduced(exchange, asked, row, isSteady);
      else if (exchange.api === 'Fetch') this.#checkFetched(exchange, asked, row, isSteady);
      else if (exchange.version > 0) this.#checkListed(exchange, asked, row, isSteady);
    }
  }

  /**
   * Checks the base offset and log start offset of an acknowledged batch, and remembers the batch. It raises
   * the lower bound of the end, and does nothing unless the request had exactly one complete batch for the
   * partition.
   */
  #checkProduced(exchange: Exchange, asked: Asked, row: Tree, isSteady: boolean): void {
    const { end, count, partition } = asked;
    const { headers } = batchHeaders(asked.row.records);
    if (headers.length !== 1 || !(count > 0 && Number.isFinite(count))) return;

    const value = Number(row.baseOffset);
    const { node } = exchange.sent;
    end.leader = (end.leader ?? node) === node ? node : -1;
    const isNew = end.acknowledged(headers[0]!, exchange.body.acks === -1 || this.#hasOneBroker);
    end.transactional.get(headers[0]!.producerId)?.add(row.baseOffset);

    const wrong = {
      exchange,
      rule: 'PRD-007.1',
      partition,
      ...wrongOffsetEffect,
      needsFailure: end.hasTransactions,
    } as const;
    if (value < 0)
      this.#report({
        ...wrong,
        field: 'baseOffset',
        actual: row.baseOffset,
        expected: 'an offset',
        ...(isCorrupt(asked.row.records as Uint8Array) && { trigger: 'invalid' }),
      });
    else if (isSteady && isNew) {
      const isRight = end.claim({
        field: 'baseOffset',
        value,
        least: asked.least,
        most: end.most - count,
        wrong,
      });
      if (isRight) end.placed(value, headers[0]!);
      if (isRight) this.#bytes.acknowledged(partition, value, asked.row.records as Uint8Array);
    }

    this.#checkStart(exchange, asked, row, 'PRD-037', isSteady);
  }

  /**
   * Checks a fetched partition's high watermark, last stable offset, log start offset, record bytes and
   * aborted transactions.
   */
  #checkFetched(exchange: Exchange, asked: Asked, row: Tree, isSteady: boolean): void {
    const { end, partition } = asked;
    const wrong = reporterOf(this.#report, exchange, row, wrongOffsetEffect);
    const highWatermark = Number(row.highWatermark);
    const stable = Number(row.lastStableOffset);
    const last = batchHeaders(row.records).headers.at(-1);
    const servedEnd = last ? last.baseOffset + last.span : 0;
    // Only a consumer with read_committed depends on the last stable offset.
    const stableOffsetEffect = exchange.body.isolationLevel === 1 ? wrongOffsetEffect : detail;
    const about = { exchange, rule: 'FET-009.1', partition } as const;
    const bounds = this.#boundsOf(exchange, asked);

    if (highWatermark < 0) wrong('FET-009.1', 'highWatermark', 'an offset', { partition });
    else if (stable < 0)
      wrong('FET-009.1', 'lastStableOffset', 'an offset', { partition, ...stableOffsetEffect });
    else if (stable > highWatermark) {
      // Apache Kafka reads the high watermark before the last stable offset, so this can be a race.
      const more = { partition, needsFailure: true };
      if (servedEnd > highWatermark || (isSteady && highWatermark < bounds.least))
        wrong('FET-009.1', 'highWatermark', `at least lastStableOffset, ${stable}`, more);
      else wrong('FET-009.1', 'lastStableOffset', `at most highWatermark, ${highWatermark}`, more);
    }

    this.#checkStart(exchange, asked, row, 'FET-009.1', isSteady);
    for (const changed of this.#bytes.changedIn(partition, row.records, isSteady))
      this.#report({ ...changed, exchange });

    if (!isSteady) return;
    this.#checkAborted(exchange, asked, row);
    if (last && servedEnd >= bounds.least) end.claim({ field: 'records', value: servedEnd, ...bounds });
    if (last) this.#refuteStarts(exchange, asked);

    const wrongEnd = { ...about, ...wrongOffsetEffect, needsFailure: end.hasTransactions };
    const isHighWatermarkWrong =
      highWatermark < 0 ||
      !end.claim({ field: 'highWatermark', value: highWatermark, ...bounds, wrong: wrongEnd });
    if (isHighWatermarkWrong) {
      if (stable !== highWatermark && stable >= bounds.least && stable <= bounds.most)
        end.claim({ field: 'lastStableOffset', value: stable, ...bounds });
    } else if (stable >= 0 && !end.hasTransactions)
      end.claim({
        field: 'lastStableOffset',
        value: stable,
        ...bounds,
        wrong: { ...about, ...stableOffsetEffect },
      });
  }

  /**
   * Checks that Fetch lists aborted transactions if its records have one, and lists only transactions that
   * exist.
   */
  #checkAborted(exchange: Exchange, { end, partition }: Asked, row: Tree): void {
    const effect = { consequence: 'records', reach: 'data', needsFailure: true } as const;
    const listed = asList(row.abortedTransactions);
    if (exchange.body.isolationLevel === 1 && listed.length === 0 && hasAbortedRecords(row.records)) {
      const wrong = reporterOf(this.#report, exchange, row, effect);
      wrong('MARK-007', 'abortedTransactions', 'the transaction that a marker in its records aborts', {
        partition,
      });
    }
    for (const aborted of listed) {
      const wrong = reporterOf(this.#report, exchange, aborted, effect);
      const offsets = end.transactional.get(aborted.producerId);
      if (!offsets) wrong('MARK-007', 'producerId', 'that of a transaction in this partition', { partition });
      else if (!offsets.has(aborted.firstOffset))
        wrong('MARK-007', 'firstOffset', 'the offset of a batch of this producer', { partition });
    }
  }

  /** Checks the offset and timestamp that ListOffsets returns for the end, the start or a time. */
  #checkListed(exchange: Exchange, asked: Asked, row: Tree, isSteady: boolean): void {
    const { end, partition } = asked;
    const wrong = reporterOf(this.#report, exchange, row, wrongOffsetEffect);
    const timestamp = asked.row.timestamp as bigint;
    const value = Number(row.offset);

    if (timestamp === latest || timestamp === earliest) {
      const rule = timestamp === latest ? 'LOF-001.1' : 'LOF-002.1';
      if (row.timestamp !== -1n) wrong('LOF-021', 'timestamp', '-1', detail);
      if (value < 0) return void wrong(rule, 'offset', 'an offset', { partition });
      if (timestamp === earliest) return void this.#checkStart(exchange, asked, row, rule, isSteady);
      if (isSteady && !(exchange.body.isolationLevel === 1 && end.hasTransactions)) {
        const about = {
          exchange,
          rule,
          partition,
          ...wrongOffsetEffect,
          needsFailure: end.hasTransactions,
        } as const;
        end.claim({ field: 'offset', value, ...this.#boundsOf(exchange, asked), wrong: about });
      }
    } else if (timestamp >= 0n && value < -1) wrong('LOF-004', 'offset', 'an offset or -1');
    else if (timestamp >= 0n && value >= 0 && (row.timestamp as bigint) < timestamp)
      if (row.timestamp === -1n && isSteady && value >= end.most) wrong('LOF-004', 'offset', '-1');
      else if (row.timestamp === -1n) wrong('LOF-008.1', 'timestamp', `at least ${timestamp}, or offset -1`);
      else wrong('LOF-008.1', 'timestamp', `at least ${timestamp}`, { consequence: 'state' });
  }

  /** Checks that a log start offset lies between 0 and the end, and remembers it for `#refuteStarts`. */
  #checkStart(
    exchange: Exchange,
    asked: Asked,
    row: Tree,
    rule: WrongResponse['rule'],
    isSteady: boolean,
  ): void {
    const { partition, end } = asked;
    const field = exchange.api === 'ListOffsets' ? 'offset' : 'logStartOffset';
    const actual = row[field] as bigint | undefined;
    if (actual === undefined || actual === 0n) return;

    // A consumer that begins at the earliest offset skips the records below it.
    const effect = field === 'offset' ? ({ consequence: 'lost', reach: 'data' } as const) : detail;
    const wrong = { exchange, rule, field, actual, partition, ...effect, expected: 'an offset' };
    if (actual < 0n) return void this.#report(wrong);
    if (!isSteady) return;
    if (actual > end.most)
      this.#report({
        ...wrong,
        ...(field === 'offset' && wrongOffsetEffect),
        expected: `at most ${end.most}`,
      });

    const place = `${partition} ${exchange.sent.node}`;
    const open = this.#starts.get(place) ?? new Map<string, WrongResponse>();
    if (open.get(exchange.api)?.actual !== actual) this.#starts.set(place, open.set(exchange.api, wrong));
  }

  /**
   * Reports the node's earlier log start offsets that lie above an offset at which it has now served records.
   */
  #refuteStarts(exchange: Exchange, { partition, row }: Asked): void {
    for (const wrong of this.#starts.get(`${partition} ${exchange.sent.node}`)?.values() ?? []) {
      const { received } = wrong.exchange;
      const isEarlier = received.ordinal < exchange.sent.ordinal || received === exchange.received;
      if (isEarlier && (wrong.actual as bigint) > (row.fetchOffset as bigint))
        this.#report({
          ...wrong,
          expected: `at most ${row.fetchOffset}, which Fetch serves`,
          needsFailure: true,
        });
    }
  }

  /** Returns the bounds of the end for this response. A node other than the leader may lag, down to 0. */
  #boundsOf({ sent }: Exchange, { end, least }: Asked): { least: number; most: number } {
    return { least: sent.node === end.leader ? least : 0, most: end.most };
  }

  /** Returns the `LogEnd` of the partition, which it creates at the first use. */
  #endOf(partition: string): LogEnd {
    return this.#ends.getOrInsertComputed(partition, () => new LogEnd());
  }

  /** Yields the rows of tracked partitions in a request or response, each with its name `topic-partition`. */
  *#partitionsIn(message: Tree): Generator<readonly [partition: string, row: Tree]> {
    for (const topic of asList(message.topics ?? message.topicData ?? message.responses)) {
      const name = this.#view.nameOf(topic);
      if (!this.#topics.has(name)) continue;
      for (const row of asList(topic.partitions ?? topic.partitionData ?? topic.partitionResponses))
        yield [`${name}-${row.partitionIndex ?? row.index ?? row.partition}`, row];
    }
  }
}

/** Whether an abort marker follows a batch of its producer. */
function hasAbortedRecords(records: Value | undefined): boolean {
  if (!batchHeaders(records).headers.some(({ isControl }) => isControl)) return false;
  const open = new Set<bigint>();
  for (const { control, transactional, producerId, records: own } of readBatches(records as Uint8Array)
    .batches) {
    if (!control && transactional) open.add(producerId);
    if (control && open.delete(producerId) && own[0] && controlTypeOf(own[0]) === 'ABORT') return true;
  }
  return false;
}

/** Whether a request comes from a client, and not from a replica. */
export const isOfClient = ({ replicaId = -1, replicaState }: Tree): boolean =>
  replicaId === -1 && ((replicaState as Tree | undefined)?.replicaId ?? -1) === -1;

/** Whether the first batch is missing or has a wrong checksum. */
const isCorrupt = (records: Uint8Array): boolean => !parseBatches(records, { tolerant: true })[0]?.crcValid;
