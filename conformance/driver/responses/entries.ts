/**
 * Checks that a response has an entry for each topic, partition, group or member of its request, under the
 * same name.
 */
import type { Tree, Value } from '../../wire/tree.ts';
import { show } from '../checks/values.ts';
import { asList } from '../client/destinations.ts';
import { detail, type Exchange, type Report, type WrongResponse } from './wrong-response.ts';

/** A list of the request, and the list of the response that answers it. */
type Level = readonly [asked: string, answered: string];

const topics: Level = ['topics', 'topics'];
const partitions: Level = ['partitions', 'partitions'];
const indexes: Level = ['partitionIndexes', 'partitions'];

/**
 * For each API, the paths of nested lists to compare, each from the outermost list. Several paths stand for
 * different versions.
 */
const nestings: Readonly<Record<string, readonly (readonly Level[])[]>> = {
  Produce: [
    [
      ['topicData', 'responses'],
      ['partitionData', 'partitionResponses'],
    ],
  ],
  Fetch: [[['topics', 'responses'], partitions]],
  ListOffsets: [[topics, partitions]],
  OffsetForLeaderEpoch: [[topics, partitions]],
  DeleteRecords: [[topics, partitions]],
  Metadata: [[topics]],
  CreateTopics: [[topics]],
  DeleteTopics: [[['topics', 'responses']], [['topicNames', 'responses']]],
  CreatePartitions: [[['topics', 'results']]],
  DescribeConfigs: [[['resources', 'results']]],
  AlterConfigs: [[['resources', 'responses']]],
  IncrementalAlterConfigs: [[['resources', 'responses']]],
  DescribeProducers: [[topics, indexes]],
  DescribeGroups: [[['groups', 'groups']]],
  ConsumerGroupDescribe: [[['groupIds', 'groups']]],
  DeleteGroups: [[['groupsNames', 'results']]],
  DescribeTransactions: [[['transactionalIds', 'transactionStates']]],
  OffsetDelete: [[topics, partitions]],
  FindCoordinator: [[['coordinatorKeys', 'coordinators']]],
  LeaveGroup: [[['members', 'members']]],
  OffsetCommit: [[topics, partitions]],
  TxnOffsetCommit: [[topics, partitions]],
  OffsetFetch: [
    [topics, indexes],
    [['groups', 'groups'], topics, indexes],
  ],
  AddPartitionsToTxn: [
    [
      ['v3AndBelowTopics', 'resultsByTopicV3AndBelow'],
      ['partitions', 'resultsByPartition'],
    ],
  ],
};

/** The fields that can name an entry. The first one that a row has is used. */
const names = [
  ...['name', 'topic', 'topicId', 'groupId', 'key', 'memberId', 'resourceName', 'transactionalId'],
  ...['partitionIndex', 'index', 'partition'],
];

type Messages = Pick<Exchange, 'api' | 'body' | 'response'>;

interface WrongEntry extends Pick<WrongResponse, 'field' | 'actual' | 'expected'> {
  /** The response has an entry with another name in its place. */
  readonly isMisnamed: boolean;
}

/** Reports the entries of a request that its response lacks or has under another name. */
export function checkEntries(exchange: Exchange, report: Report): void {
  // Some brokers return nothing to a Fetch that does not wait. The case's client then fetches again with a
  // wait, so that response is harmless.
  const isRepeated = exchange.body.maxWaitMs === 0 && asList(exchange.response.responses).length === 0;
  const effect = isRepeated
    ? { ...detail, needsFailure: true }
    : ({ consequence: 'stall', reach: 'data' } as const);
  for (const { field, actual, expected } of wrongEntries(exchange))
    report({ exchange, rule: 'RSP-001', field, actual, expected, ...effect });
}

/** Returns the first missing or misnamed entry of each list in the response. */
export function wrongEntries(messages: Messages): WrongEntry[] {
  const { api, body, response } = messages;
  if (mayOmitEntries(messages)) return [];
  return (nestings[api] ?? []).flatMap((levels) => [...wrongInLevel(levels, body, response)]);
}

/** Whether the response need not repeat the names of its request, as in an incremental Fetch. */
function mayOmitEntries({ api, body, response }: Messages): boolean {
  // A response without any broker is reported for that, and not for its topics.
  if (api === 'Metadata' && asList(response.brokers).length === 0) return true;
  if (api === 'Metadata') return asList(body.topics).some(({ name, topicId }) => !name || topicId);
  if (api === 'DeleteTopics') return asList(body.topics).some(({ name }) => !name);
  if (api === 'LeaveGroup') return asList(body.members).some(({ memberId }) => !memberId);
  if (api !== 'Fetch') return false;
  // A quota empties a response.
  const isEmpty = asList(response.responses).length === 0;
  return Number(body.sessionEpoch) > 0 || (isEmpty && !!response.throttleTimeMs);
}

/**
 * Yields the first requested entry that one list of the response lacks, and does the same in nested lists.
 */
function* wrongInLevel(
  [level, ...inner]: readonly Level[],
  asked: Tree,
  answered: Tree,
): Generator<WrongEntry> {
  if (!level || answered.errorCode || answered[level[1]] === undefined) return;

  const wanted = asList(asked[level[0]]);
  const rows = asList(answered[level[1]]);
  const field = names.find((name) => rows[0]?.[name] !== undefined) ?? '';
  const nameOf = (entry: Value): Value | undefined =>
    typeof entry === 'object' ? [field, ...names].map((name) => (entry as Tree)[name]).find(isGiven) : entry;
  const byName = rowsByName(rows, field, inner[0]?.[1]);

  for (const entry of wanted) {
    const name = nameOf(entry);
    const row = byName.get(name);
    if (row) yield* wrongInLevel(inner, entry, row);
    // A topic that the request has without partitions needs no entry.
    const isEmpty = inner.length === 1 && asList(entry[inner[0]![0]]).length === 0;
    if (row || name === undefined || isEmpty) continue;

    const requested = new Set(wanted.map(nameOf));
    const other = rows.find((each) => !requested.has(each[field])) ?? (rows.length > byName.size && rows[0]);
    const found = other
      ? { field, actual: other[field], expected: `${show(name)}, as in the request` }
      : { field: level[1], actual: [...byName.keys()], expected: `an entry for ${show(name)}` };
    yield { ...found, isMisnamed: !!other };
    return;
  }
}

/** Indexes rows by their name. A topic may have several rows, so their nested lists are joined. */
function rowsByName(rows: readonly Tree[], field: string, nested?: string): Map<Value | undefined, Tree> {
  const joined = (same: readonly Tree[]): Tree =>
    same.length > 1 && nested
      ? { ...same[0], [nested]: same.flatMap((row) => asList(row[nested])) }
      : same[0]!;
  return new Map([...Map.groupBy(rows, (row) => row[field])].map(([name, same]) => [name, joined(same)]));
}

const isGiven = (value: Value | undefined): boolean => value !== undefined;
