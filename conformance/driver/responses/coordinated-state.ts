/**
 * Checks that the responses of a coordinator agree: it accepts the ids and epochs that it has just issued, and returns the
 * assignments and offsets that it was given.
 *
 * Shape   sessions and offsets expire, and cases send stale values on purpose, so all findings here need a failure.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { sameValue, type Tree, type Value } from '../../wire/tree.ts';
import { rowsOf } from '../destinations.ts';
import { show } from '../values.ts';
import { batchHeaders } from './batch-headers.ts';
import type { ClusterView } from './cluster-view.ts';
import {
  type Exchange,
  firstErrorOf,
  type Report,
  reporterOf,
  type SentRequest,
  type WrongResponse,
} from './wrong-response.ts';

/** A value that a response issues, and the errors with which a request that uses it is refused. */
type Issued = readonly [field: string, rule: WrongResponse['rule'], errors: RegExp];

const ofProducer = (rule: WrongResponse['rule']): Issued[] => [
  ['producerId', rule, /^INVALID_PRODUCER_ID_MAPPING$/],
  ['producerEpoch', rule, /^(PRODUCER_FENCED|INVALID_PRODUCER_EPOCH)$/],
];

const issued: Readonly<Record<string, readonly Issued[]>> = {
  JoinGroup: [
    ['generationId', 'GRP-004.1', /^ILLEGAL_GENERATION$/],
    ['memberId', 'GRP-004', /^UNKNOWN_MEMBER_ID$/],
  ],
  ConsumerGroupHeartbeat: [['memberEpoch', 'CGP-001.1', /^(FENCED|STALE)_MEMBER_EPOCH$/]],
  InitProducerId: ofProducer('TXN-002'),
  EndTxn: ofProducer('TXN-050'),
};
/** The other names of these fields in requests. */
const synonyms: Readonly<Record<string, string>> = {
  generationId: 'generationIdOrMemberEpoch',
  memberEpoch: 'generationIdOrMemberEpoch',
  producerId: 'v3AndBelowProducerId',
  producerEpoch: 'v3AndBelowProducerEpoch',
};
/** No session ends within this time. */
const atOnceMs = 1_000;

const ofFailure = { consequence: 'stall', reach: 'state', needsFailure: true } as const;
const ofCommit = { consequence: 'offset', reach: 'data', needsFailure: true } as const;

export class CoordinatedState {
  readonly #report: Report;
  readonly #view: ClusterView;
  /** By group or transactional id, the last response that has issued values, until a request succeeds. */
  readonly #issuing = new Map<string, Exchange>();
  /** By group, generation and member. */
  readonly #assignments = new Map<string, Value[]>();
  /** By group and partition, what was sent for each offset. */
  readonly #commits = new Map<string, Map<Value | undefined, Tree[]>>();

  constructor(report: Report, view: ClusterView) {
    this.#report = report;
    this.#view = view;
  }

  sent({ api, body }: SentRequest): void {
    // With that protocol the coordinator assigns the partitions.
    if (api === 'ConsumerGroupHeartbeat') this.#assignments.clear();
    for (const { memberId, assignment } of rowsOf(body.assignments))
      append(this.#assignments, `${body.groupId} ${body.generationId} ${memberId}`, assignment!);
    if (api !== 'OffsetCommit' && api !== 'TxnOffsetCommit') return;
    for (const [partition, row] of this.#partitionsIn(body.groupId, body)) {
      if (!this.#commits.has(partition)) this.#commits.set(partition, new Map());
      append(this.#commits.get(partition)!, row.committedOffset, row);
    }
  }

  check(exchange: Exchange): void {
    const { api, body, response } = exchange;
    this.#checkIssued(exchange);
    if (api === 'SyncGroup' && response.errorCode === 0) this.#checkAssignment(exchange);
    if (api !== 'OffsetFetch') return;
    for (const group of response.groups ? rowsOf(response.groups) : [{ ...response, groupId: body.groupId! }])
      for (const [partition, row] of group.errorCode ? [] : this.#partitionsIn(group.groupId, group))
        if (row.errorCode === 0) this.#checkCommitted(exchange, partition, row);
  }

  #checkIssued(exchange: Exchange): void {
    const { api, body, response, sent } = exchange;
    const id = body.transactionalId ?? body.v3AndBelowTransactionalId;
    const scope = id ? `transaction ${id}` : `group ${body.groupId}`;
    if (!id && !body.groupId) return;
    const code = firstErrorOf(response);
    const last = this.#issuing.get(scope);
    if (!code && api in issued) this.#issuing.set(scope, exchange);
    else if (!code) this.#issuing.delete(scope);
    if (!code || !last || sent.node !== last.sent.node || sent.ordinal < last.received.ordinal) return;
    if ((sent.atMs ?? 0) - (last.received.atMs ?? 0) > atOnceMs) return;
    const error = errorName(Number(code)) ?? '';
    const wrong = reporterOf(this.#report, last, last.response, { ...ofFailure, reach: 'data' });
    for (const [field, rule, errors] of issued[last.api]!) {
      const isUsed = field in last.response && usedValue(body, field) === last.response[field];
      const isOfMember = field !== 'memberEpoch' || last.response.memberId === body.memberId;
      if (isUsed && isOfMember && errors.test(error))
        wrong(rule, field, `a value that ${api} does not refuse with ${error}`);
    }
  }

  #checkAssignment(exchange: Exchange): void {
    const { body, response } = exchange;
    const assigned = this.#assignments.get(`${body.groupId} ${body.generationId} ${body.memberId}`);
    if (assigned && !assigned.some((each) => sameValue(each, response.assignment!)))
      reporterOf(this.#report, exchange, response, ofFailure)('GRP-015', 'assignment', 'that of the leader');
  }

  #checkCommitted(exchange: Exchange, partition: string, row: Tree): void {
    const wrong = reporterOf(this.#report, exchange, row, ofCommit);
    const commits = this.#commits.get(partition) ?? new Map<Value | undefined, Tree[]>();
    const sent = commits.get(row.committedOffset);
    if (!sent && row.committedOffset !== -1n)
      return void (commits.size === 0
        ? wrong('GOF-002.1', 'committedOffset', '-1, as nothing was committed')
        : wrong('GOF-004.1', 'committedOffset', 'an offset that was committed'));
    const rule = sent ? 'GOF-004.1' : 'GOF-002.1';
    const ofValue = { consequence: 'detail', reach: 'value' } as const;
    const rows = [...(sent ?? []), ...(row.committedOffset === -1n ? [{} as Tree] : [])];
    const metadata: Value[] = rows.map((each) => each.committedMetadata ?? '');
    const epochs: Value[] = rows.map((each) => each.committedLeaderEpoch ?? -1);
    if (!metadata.includes(row.metadata!)) wrong(rule, 'metadata', show(metadata.at(-1)), ofValue);
    if (row.committedLeaderEpoch !== undefined && !epochs.includes(row.committedLeaderEpoch))
      wrong(rule, 'committedLeaderEpoch', show(epochs.at(-1)), ofValue);
  }

  *#partitionsIn(groupId: Value | undefined, { topics }: Tree): Generator<readonly [string, Tree]> {
    for (const topic of rowsOf(topics)) {
      const name = this.#view.nameOf(topic);
      for (const row of name === undefined ? [] : rowsOf(topic.partitions))
        yield [`${groupId} ${name}-${row.partitionIndex}`, row];
    }
  }
}

function usedValue(request: Tree, field: string): Value | undefined {
  const [produced] = rowsOf(request.topicData).flatMap(({ partitionData }) => rowsOf(partitionData));
  const [batch] = batchHeaders(produced?.records).headers;
  if (batch) return field === 'producerId' ? batch.producerId : batch.producerEpoch;
  return request[field] ?? request[synonyms[field]!];
}

function append<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  if (!lists.has(key)) lists.set(key, []);
  lists.get(key)!.push(item);
}
