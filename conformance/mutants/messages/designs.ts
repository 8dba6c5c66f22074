/**
 * Broker designs that differ from Apache Kafka, and on which its clients work. Each is imitated by changing
 * the messages of a correct broker. None may violate a MUST of the profile `protocol`.
 */
import { asList } from '../../driver/client/destinations.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { filteredAborts, mergedBatches, recompressedBatches, splitBatches } from './batches.ts';
import { type Limitation, withRows } from './limitation.ts';

/**
 * The lists whose order has a meaning. The first replica is the preferred leader, synonyms are listed by
 * precedence, and offsets from the newest. MARK-033 orders the aborted transactions.
 */
const orderedLists = ['replicaNodes', 'replicas', 'synonyms', 'oldStyleOffsets', 'abortedTransactions'];
/** The APIs whose results must keep their order, because they have no names or are pages of a sorted list. */
const orderedApis = ['CreateAcls', 'DeleteAcls', 'DescribeTopicPartitions'];

/**
 * Reverses a list, and rotates it so that consecutive responses differ. The first element never stays first.
 */
function reordered(list: readonly Value[], turn: number): Value[] {
  const reversed = list.toReversed();
  const at = turn % Math.max(1, list.length - 1);
  return [...reversed.slice(at), ...reversed.slice(0, at)];
}

function withOtherOrder(value: Value, turn: number): Value {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return reordered(value, turn).map((each) => withOtherOrder(each, turn));
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [
      name,
      orderedLists.includes(name) ? inner : withOtherOrder(inner, turn),
    ]),
  );
}

const anyOrder: Limitation = {
  response: (body, { api }, correlationId) =>
    orderedApis.includes(api) ? body : (withOtherOrder(body, correlationId) as Tree),
};

/**
 * Metadata lists every running node as a replica in sync, in any order, as a proxy does whose nodes all serve
 * each partition.
 */
const allReplicas: Limitation = {
  apis: ['Metadata'],
  // Its response has no list of nodes to take the replicas from.
  versions: { DescribeTopicPartitions: { min: 0, max: -1 } },
  response(body, _, correlationId) {
    const ids = asList(body.brokers).map(({ nodeId }) => nodeId!);
    const nodes = reordered(ids, correlationId);
    return withRows(body, 'topics.partitions', (row) =>
      row.leaderId === -1 ? row : { ...row, replicaNodes: nodes, isrNodes: nodes, offlineReplicas: [] },
    );
  },
};

/** A node without state answers the request for a fetch session as a full Fetch, which KIP-227 allows. */
const noFetchSessions: Limitation = {
  apis: ['Fetch'],
  request: (sent) =>
    sent.body.sessionEpoch === 0 ? { ...sent, body: { ...sent.body, sessionEpoch: -1 } } : sent,
};

const replicaApis = [
  'AlterPartitionReassignments',
  'ListPartitionReassignments',
  'ElectLeaders',
  'AlterReplicaLogDirs',
  'DescribeLogDirs',
  'DescribeQuorum',
  'UnregisterBroker',
];

/**
 * On object storage no operator places replicas or leaders. WarpStream documents that it lacks these APIs.
 */
const noReplicaApis: Limitation = {
  apis: [],
  versions: Object.fromEntries(replicaApis.map((api) => [api, { min: 0, max: -1 }])),
};

/**
 * The designs by name. `ktck run builtin:limited/design:NAME --profile protocol` tests one, and `npm run
 * test:external -- --only designs` shows that real clients work on them.
 *
 * Apache Kafka's own behaviour is required only elsewhere: its batches by VAL-014 of the profile `apache`,
 * its redirections by ISR-022 and ISR-026 of `isr`, and its lists of replicas by the SHOULD TOP-062.
 */
export const designs: Readonly<Record<string, Limitation>> = {
  'design:split-batches': splitBatches,
  'design:merged-batches': mergedBatches,
  'design:recompressed': recompressedBatches,
  'design:filtered-aborts': filteredAborts,
  'design:any-order': anyOrder,
  'design:forwarding': { forwards: true },
  'design:all-replicas': allReplicas,
  'design:no-fetch-sessions': noFetchSessions,
  'design:no-replica-apis': noReplicaApis,
};
