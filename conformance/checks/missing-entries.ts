/**
 * Finds a response that has fewer entries than its request asked for.
 *
 * Shape   it explains why a case could not go on. It is no check of its own: a request that names a topic twice may get one entry.
 */
import { rowsOf } from '../driver/client/destinations.ts';
import type { TranscriptFrame } from '../driver/client/transcript.ts';
import { decodeRequest, decodeResponse } from '../wire/request.ts';
import type { Tree } from '../wire/tree.ts';
import { WireError } from '../wire/wire-error.ts';

/** For each API, paths to lists of the request and to the lists of the response that answer them. */
const lists: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Produce: { 'topicData.partitionData': 'responses.partitionResponses' },
  Fetch: { 'topics.partitions': 'responses.partitions' },
  ListOffsets: { 'topics.partitions': 'topics.partitions' },
  OffsetForLeaderEpoch: { 'topics.partitions': 'topics.partitions' },
  DeleteRecords: { 'topics.partitions': 'topics.partitions' },
  DescribeProducers: { 'topics.partitionIndexes': 'topics.partitions' },
  Metadata: { topics: 'topics' },
  CreateTopics: { topics: 'topics' },
  DeleteTopics: { topics: 'responses', topicNames: 'responses' },
  CreatePartitions: { topics: 'results' },
  DescribeConfigs: { resources: 'results' },
  AlterConfigs: { resources: 'responses' },
  IncrementalAlterConfigs: { resources: 'responses' },
  FindCoordinator: { coordinatorKeys: 'coordinators' },
  LeaveGroup: { members: 'members' },
  OffsetCommit: { 'topics.partitions': 'topics.partitions' },
  OffsetDelete: { 'topics.partitions': 'topics.partitions' },
  OffsetFetch: { 'topics.partitionIndexes': 'topics.partitions', groups: 'groups' },
  DescribeGroups: { groups: 'groups' },
  ConsumerGroupDescribe: { groupIds: 'groups' },
  DeleteGroups: { groupsNames: 'results' },
  AddPartitionsToTxn: { 'v3AndBelowTopics.partitions': 'resultsByTopicV3AndBelow.resultsByPartition' },
  TxnOffsetCommit: { 'topics.partitions': 'topics.partitions' },
  WriteTxnMarkers: { 'markers.topics.partitionIndexes': 'markers.topics.partitions' },
  DescribeTransactions: { transactionalIds: 'transactionStates' },
};

const count = (tree: Tree, path: string): number =>
  path.split('.').reduce((rows, field) => rows.flatMap((row) => rowsOf(row[field])), [tree]).length;

/** A sentence about the last response, if it lacks an entry. */
export function missingEntry(exchange: readonly TranscriptFrame[]): string | undefined {
  const [sent, received] = exchange;
  if (sent?.api === undefined || received?.what !== 'frame' || received.api !== sent.api) return undefined;
  try {
    const { api, version, body: asked } = decodeRequest(sent.bytes);
    const { body: answer } = decodeResponse(api, version, received.bytes);
    // An incremental Fetch gets only the partitions that have changed.
    if (Number(answer.errorCode ?? 0) !== 0 || Number(asked.sessionEpoch ?? 0) > 0) return undefined;
    for (const [askedPath, answeredPath] of Object.entries(lists[api] ?? {})) {
      const [wanted, got] = [count(asked, askedPath), count(answer, answeredPath)];
      if (got < wanted)
        return `the response to ${api} v${version} has ${got} of ${wanted} entries in ${answeredPath}`;
    }
    return undefined;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
