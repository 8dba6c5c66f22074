/**
 * Faults and limits of young brokers that some clients tolerate and others do not, each with one feature that
 * it affects. recorded/broken-clients.json has the real clients that fail on each.
 */

import { asList } from '../../../conformance/driver/client/destinations.ts';
import { zeroTopicId } from '../../../conformance/driver/topics/topics.ts';
import type { StructChange } from '../../../conformance/mutants/messages/struct-changes.ts';
import type { ClientFeature } from '../../../conformance/testkit/emulated-clients/client-features.ts';
import { errorsIn } from '../../../conformance/testkit/emulated-clients/emulator.ts';
import {
  type BatchSpec,
  buildBatch,
  type ParsedBatch,
  parseBatches,
  specOf,
} from '../../../conformance/wire/batch.ts';
import { joinBytes } from '../../../conformance/wire/bytes.ts';
import { encodeMessage } from '../../../conformance/wire/codec.ts';
import { messageOf } from '../../../conformance/wire/schema.ts';
import type { Tree, Value } from '../../../conformance/wire/tree.ts';

const keyOf = (api: string): number => messageOf(`${api}Request`).apiKey!;

const answers = (api: string, field: string, value: Value): StructChange => ({
  api,
  response: (row) => field in row && { [field]: value },
});

const advertises = (api: string, range: Tree): StructChange => ({
  api: 'ApiVersions',
  response: ({ apiKey }) => apiKey === keyOf(api) && range,
});

const upTo = (api: string, maxVersion: number): StructChange => advertises(api, { maxVersion });

const hides = (api: string): StructChange => ({
  api: 'ApiVersions',
  response: ({ apiKeys }) =>
    !!apiKeys && { apiKeys: asList(apiKeys).filter(({ apiKey }) => apiKey !== keyOf(api)) },
});

const inBatches =
  (change: (batch: ParsedBatch) => BatchSpec | false) =>
  ({ records }: Tree): Tree | false =>
    records instanceof Uint8Array && {
      records: joinBytes(
        parseBatches(records).map((batch) => buildBatch({ ...specOf(batch), ...change(batch) })),
      ),
    };

/** The broker refuses a control batch from a client. */
const refuses = (isRefused: (batch: ParsedBatch) => boolean): StructChange => ({
  api: 'Produce',
  request: inBatches((batch) => isRefused(batch) && { attributes: batch.attributes | 32 }),
});

const laterTag: StructChange = {
  api: 'Produce',
  response: (row) => 'baseOffset' in row && { unknownTags: [{ tag: 0, data: new Uint8Array(9) }] },
};

const emptyMarkers: StructChange = {
  api: 'Fetch',
  response: inBatches(
    ({ control, records }) => control && { records: [{ key: records[0]!.key, value: null }] },
  ),
};

const ownAssignment: StructChange = {
  api: 'SyncGroup',
  when: ({ body }) => asList(body.assignments).length === 1,
  response: (_, { groupId }) => {
    const body = {
      assignedPartitions: [{ topic: groupId!, partitions: [0, 1] }],
      userData: new Uint8Array(0),
    };
    return {
      assignment: joinBytes([Uint8Array.of(0, 1), encodeMessage('ConsumerProtocolAssignment', 1, body)]),
    };
  },
};

/** `otherPort` belongs to a server that closes each connection. */
export const oddities = (otherPort: number): Record<string, readonly [ClientFeature, ...StructChange[]]> => ({
  'a tag of a later version': ['produce', upTo('Produce', 9), laterTag],
  'one record for each batch': ['produce', refuses(({ recordsCount }) => recordsCount > 1)],
  'no compression': ['produce', refuses(({ codec }) => codec !== 'none')],
  'no sequence without a producer id': [
    'produce',
    refuses((one) => one.producerId < 0n && one.baseSequence >= 0),
  ],
  'Produce names another partition': [
    'produce',
    {
      ...answers('Produce', 'index', 1),
      when: ({ body }) => asList(asList(body.topicData)[0]!.partitionData).length === 1,
    },
  ],
  'sequences are ignored': [
    'idempotence',
    { api: 'Produce', request: inBatches(() => ({ producerId: -1n })) },
  ],
  'producer id -1': ['idempotence', answers('InitProducerId', 'producerId', -1n)],
  'Metadata up to v0': ['consume', upTo('Metadata', 0)],
  'Metadata up to v3': ['consume', upTo('Metadata', 3)],
  'Metadata up to v9': ['transactions', upTo('Metadata', 9)],
  'no topic ids': ['groups', answers('Metadata', 'topicId', zeroTopicId)],
  'no replicas': ['consume', answers('Metadata', 'replicaNodes', []), answers('Metadata', 'isrNodes', [])],
  'high watermark 0': ['consume', answers('Fetch', 'highWatermark', 0n)],
  'last stable offset 0': ['consume', answers('Fetch', 'lastStableOffset', 0n)],
  'an unknown read replica': ['consume', answers('Fetch', 'preferredReadReplica', 77)],
  'the leader as read replica': ['consume', answers('Fetch', 'preferredReadReplica', 1)],
  'Fetch names another partition': ['consume', answers('Fetch', 'partitionIndex', 1)],
  'ListOffsets names no topic': ['consume', answers('ListOffsets', 'name', '')],
  'ListOffsets up to v1': ['transactions', upTo('ListOffsets', 1)],
  'markers without a value': ['transactions', emptyMarkers],
  'no AddPartitionsToTxn': ['transactions', hides('AddPartitionsToTxn')],
  'AddPartitionsToTxn without results': [
    'transactions',
    {
      api: 'AddPartitionsToTxn',
      response: (row) =>
        'throttleTimeMs' in row && errorsIn(row).length === 0 && { resultsByTopicV3AndBelow: [] },
    },
  ],
  'EndTxn up to v3': ['transactions', upTo('EndTxn', 3)],
  'Produce up to v8': ['transactions', upTo('Produce', 8)],
  'a coordinator with another port': ['groups', answers('FindCoordinator', 'port', otherPort)],
  'a coordinator with another id': ['groups', answers('FindCoordinator', 'nodeId', 77)],
  'a coordinator without its key': ['groups', answers('FindCoordinator', 'key', '')],
  'JoinGroup is served below its range': ['groups', advertises('JoinGroup', { minVersion: 8 })],
  'the protocol is always range': ['groups', answers('JoinGroup', 'protocolName', 'range')],
  'an empty protocol type': ['groups', answers('JoinGroup', 'protocolType', '')],
  'an empty protocol in SyncGroup': ['groups', answers('SyncGroup', 'protocolName', '')],
  'members without metadata': ['groups', answers('JoinGroup', 'metadata', new Uint8Array(0))],
  'an assignment of the broker': ['groups', ownAssignment],
  'OffsetCommit without results': ['groups', answers('OffsetCommit', 'topics', [])],
  'OffsetFetch omits partitions without an offset': [
    'groups',
    {
      api: 'OffsetFetch',
      response: (row) => asList(row.partitions)[0]?.committedOffset === -1n && { partitions: [] },
    },
  ],
  'no LeaveGroup': ['groups', hides('LeaveGroup')],
  'no controller': ['admin', answers('Metadata', 'controllerId', -1)],
  'CreateTopics names no topic': ['admin', answers('CreateTopics', 'name', '')],
  'CreateTopics gives settings no source': ['admin', answers('CreateTopics', 'configSource', -1)],
  'every setting is refused': [
    'admin',
    { api: 'CreateTopics', request: (row) => 'value' in row && { name: 'no.such.setting' } },
  ],
  'DeleteTopics names no topic': ['admin', answers('DeleteTopics', 'name', '')],
});
