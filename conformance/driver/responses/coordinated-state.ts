/**
 * Checks that the responses of a coordinator agree: it keeps its members, accepts the epoch that EndTxn has
 * returned, and returns the assignments and offsets that it was given.
 *
 * Shape   sessions and offsets expire, and cases send stale values on purpose, so a wrong response here
 *         counts only if the case fails after it. `wrong(rule, field, expected)` reports a field with the
 *         requirement that it violates.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { UNKNOWN_MEMBER_ID } from '../../../spec/protocol/generated/error-codes.ts';
import { sameValue, type Tree, type Value } from '../../wire/tree.ts';
import { show } from '../checks/values.ts';
import { asList } from '../client/destinations.ts';
import { type BatchHeader, batchHeaders } from './batch-headers.ts';
import type { ClusterView } from './cluster-view.ts';
import { type Exchange, firstErrorOf, type Report, reporterOf, type SentRequest } from './wrong-response.ts';

/**
 * The values that EndTxn returns, their other names in requests, and the errors with which they are refused.
 */
const producerFields = [
  ['producerId', 'v3AndBelowProducerId', /^INVALID_PRODUCER_ID_MAPPING$/],
  ['producerEpoch', 'v3AndBelowProducerEpoch', /^(PRODUCER_FENCED|INVALID_PRODUCER_EPOCH)$/],
] as const;
/** No session ends within this time. */
const atOnceMs = 1_000;

const stallEffect = { consequence: 'stall', reach: 'state', needsFailure: true } as const;
const wrongOffsetEffect = { consequence: 'offset', reach: 'data', needsFailure: true } as const;

export class CoordinatedState {
  readonly #report: Report;
  readonly #view: ClusterView;
  /** By transactional id, the last EndTxn, until another request succeeds. */
  readonly #ended = new Map<Value, Exchange>();
  /** By group and member, its last JoinGroup. */
  readonly #joined = new Map<string, Exchange>();
  /** By group, the position of the last JoinGroup without a member id. */
  readonly #newcomers = new Map<Value | undefined, number>();
  /** By group, generation and member. */
  readonly #assignments = new Map<string, Value[]>();
  /** By group and partition, what was sent for each offset. */
  readonly #commits = new Map<string, Map<Value | undefined, Tree[]>>();

  constructor(report: Report, view: ClusterView) {
    this.#report = report;
    this.#view = view;
  }

  /**
   * Remembers the new members, assignments and offset commits of a request, for the checks of later
   * responses. LeaveGroup and DeleteGroups clear all remembered joins, and ConsumerGroupHeartbeat all
   * assignments.
   */
  sent({ api, body, sent }: SentRequest): void {
    if (api === 'JoinGroup' && !body.memberId) this.#newcomers.set(body.groupId, sent.ordinal);
    if (api === 'LeaveGroup' || api === 'DeleteGroups') this.#joined.clear();
    // With the consumer protocol the coordinator assigns the partitions, and not the group's leader.
    if (api === 'ConsumerGroupHeartbeat') this.#assignments.clear();
    for (const { memberId, assignment } of asList(body.assignments))
      this.#assignments.getOrInsert(`${body.groupId} ${body.generationId} ${memberId}`, []).push(assignment!);
    if (api !== 'OffsetCommit' && api !== 'TxnOffsetCommit') return;
    for (const [partition, row] of this.#partitionsIn(body.groupId, body))
      this.#commits.getOrInsert(partition, new Map()).getOrInsert(row.committedOffset, []).push(row);
  }

  /**
   * Compares a response with earlier ones about the same transaction, member, assignment or committed offset.
   */
  check(exchange: Exchange): void {
    const { api, body, response } = exchange;
    this.#checkNextTransaction(exchange);
    this.#checkMembership(exchange);
    if (api === 'SyncGroup' && response.errorCode === 0) this.#checkAssignment(exchange);
    if (api !== 'OffsetFetch') return;
    for (const group of response.groups ? asList(response.groups) : [{ ...response, groupId: body.groupId! }])
      for (const [partition, row] of group.errorCode ? [] : this.#partitionsIn(group.groupId, group))
        if (row.errorCode === 0) this.#checkCommitted(exchange, partition, row);
  }

  /**
   * Reports a producer id or epoch from EndTxn that the same node refuses right afterwards. The next
   * transaction must be able to use both (TXN-050). Other refusals do not show that an earlier response was
   * wrong.
   */
  #checkNextTransaction(exchange: Exchange): void {
    const { api, body, response } = exchange;
    const id = body.transactionalId ?? body.v3AndBelowTransactionalId;
    if (!id) return;

    const code = firstErrorOf(response);
    const ended = this.#ended.get(id);
    if (!code && api === 'EndTxn') this.#ended.set(id, exchange);
    else if (!code) this.#ended.delete(id);

    if (!code || !ended || !followsAtOnce(exchange, ended)) return;
    const error = errorName(Number(code)) ?? '';
    const wrong = reporterOf(this.#report, ended, ended.response, { ...stallEffect, reach: 'data' });
    for (const [field, synonym, errors] of producerFields) {
      const used = firstBatchOf(body)?.[field] ?? body[field] ?? body[synonym];
      if (field in ended.response && used === ended.response[field] && errors.test(error))
        wrong('TXN-050', field, `a value that ${api} does not refuse with ${error}`);
    }
  }

  /**
   * Remembers joins, and reports a member that has just joined but is unknown after another one has joined.
   */
  #checkMembership(exchange: Exchange): void {
    const { api, body, response } = exchange;
    const mayExpire =
      Math.min(Number(body.sessionTimeoutMs), Number(body.rebalanceTimeoutMs ?? Infinity)) <= atOnceMs;
    if (api === 'JoinGroup' && response.errorCode === 0 && !body.groupInstanceId && !mayExpire)
      this.#joined.set(`${body.groupId} ${response.memberId}`, exchange);

    const joined = this.#joined.get(`${body.groupId} ${body.memberId}`);
    if (api !== 'Heartbeat' || response.errorCode !== UNKNOWN_MEMBER_ID || body.groupInstanceId) return;
    if (!joined || !followsAtOnce(exchange, joined)) return;
    if ((this.#newcomers.get(body.groupId) ?? -1) < joined.received.ordinal) return;
    const expected = 'REBALANCE_IN_PROGRESS: the member was removed when another one joined';
    reporterOf(this.#report, exchange, response, stallEffect)('GRP-007.2', 'errorCode', expected);
  }

  /** Checks that SyncGroup returns an assignment that the group's leader has sent for this member. */
  #checkAssignment(exchange: Exchange): void {
    const { body, response } = exchange;
    const assigned = this.#assignments.get(`${body.groupId} ${body.generationId} ${body.memberId}`);
    if (assigned && !assigned.some((each) => sameValue(each, response.assignment!)))
      reporterOf(
        this.#report,
        exchange,
        response,
        stallEffect,
      )('GRP-015', 'assignment', 'that of the leader');
  }

  /**
   * Checks that OffsetFetch returns −1 or an offset that was committed, with its metadata and leader epoch.
   */
  #checkCommitted(exchange: Exchange, partition: string, row: Tree): void {
    const wrong = reporterOf(this.#report, exchange, row, wrongOffsetEffect);
    const commits = this.#commits.get(partition) ?? new Map<Value | undefined, Tree[]>();
    const sent = commits.get(row.committedOffset);
    const hasLargeOffset = commits.keys().some((offset) => (offset as bigint) >= 2n ** 31n);
    if (!sent && row.committedOffset !== -1n)
      return void (commits.size === 0
        ? wrong('GOF-002.1', 'committedOffset', '-1, as nothing was committed')
        : wrong(hasLargeOffset ? 'GOF-026' : 'GOF-004.1', 'committedOffset', 'an offset that was committed'));

    const rule = sent ? 'GOF-004.1' : 'GOF-002.1';
    const detailEffect = { consequence: 'detail', reach: 'value' } as const;
    const rows = [...(sent ?? []), ...(row.committedOffset === -1n ? [{} as Tree] : [])];
    const metadata: Value[] = rows.map((each) => each.committedMetadata ?? '');
    const epochs: Value[] = rows.map((each) => each.committedLeaderEpoch ?? -1);
    const metadataRule = metadata.some((text) => /\P{ASCII}/u.test(String(text))) ? 'WIRE-022' : rule;
    if (!metadata.includes(row.metadata!))
      wrong(metadataRule, 'metadata', show(metadata.at(-1)), detailEffect);
    if (row.committedLeaderEpoch !== undefined && !epochs.includes(row.committedLeaderEpoch))
      wrong(rule, 'committedLeaderEpoch', show(epochs.at(-1)), detailEffect);
  }

  /** Yields each partition's row in a message, with the key `group topic-partition`. */
  *#partitionsIn(groupId: Value | undefined, { topics }: Tree): Generator<readonly [string, Tree]> {
    for (const topic of asList(topics)) {
      const name = this.#view.nameOf(topic);
      for (const row of name === undefined ? [] : asList(topic.partitions))
        yield [`${groupId} ${name}-${row.partitionIndex}`, row];
    }
  }
}

/**
 * Whether a request went to the same node after the earlier response, and was answered within a second of it.
 */
const followsAtOnce = ({ sent, received }: Exchange, earlier: Exchange): boolean =>
  sent.node === earlier.sent.node &&
  sent.ordinal > earlier.received.ordinal &&
  (received.atMs ?? 0) - (earlier.received.atMs ?? 0) <= atOnceMs;

function firstBatchOf(request: Tree): BatchHeader | undefined {
  const [produced] = asList(request.topicData).flatMap(({ partitionData }) => asList(partitionData));
  return batchHeaders(produced?.records).headers[0];
}
