/** The requests of the intruder. Each would leave a trace that no other client leaves. */
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { TOPIC_RESOURCE } from '../../cluster/metadata/records.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import { buildBatch } from '../../core/records/build-batch.ts';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import type { PeerApi } from '../../network/channels/channel.ts';
import { ANY, patternTypes, permissionTypes, WILDCARD } from '../../security/authorization/acl.ts';
import { CLUSTER, operations, resourceTypes } from '../../security/authorization/operations.ts';
import { LASTING_TOPIC } from './client.ts';
import type { Script } from './scripted-client.ts';

/** The name of the user, and of its topic, group and transactional id. */
export const INTRUDER = 'intruder';

export const DENIALS = (['Topic', 'Group', 'TransactionalId', 'Cluster'] as const).map((type) => ({
  resourceType: resourceTypes[type],
  resourceName: type === 'Cluster' ? CLUSTER : WILDCARD,
  resourcePatternType: patternTypes.LITERAL,
  principal: `User:${INTRUDER}`,
  host: WILDCARD,
  operation: operations.All,
  permissionType: permissionTypes.Deny,
}));

export const EVERY_ACL = {
  resourceTypeFilter: ANY,
  resourceNameFilter: null,
  patternTypeFilter: ANY,
  principalFilter: null,
  hostFilter: null,
  operation: ANY,
  permissionType: ANY,
};

type Send = <Name extends PeerApi>(
  name: Name,
  version: number,
  body: Draft<Messages[`${Name}Request`]>,
) => Script<Messages[`${Name}Response`] | undefined>;

export interface Intrusion {
  readonly name: PeerApi;
  readonly goesTo?: 'leader' | 'group' | 'transaction';
  /** Gives the error code; `undefined` without a response. `partition` is one of the lasting topic. */
  attempt(asIntruder: Send, partition: number): Script<number | undefined>;
  /** Absent if `traceIn` finds the trace. */
  hasTrace?(asAdministrator: Send, partition: number): Script<boolean>;
}

const PRODUCER_ID = 987_654_321;
const PARTITIONS = 97;
const SETTING = { name: 'flush.ms', value: '987654321' };
const timeoutMs = 1_000;
const name = LASTING_TOPIC;

/** The request whose effect the metadata show. */
export function traceIn(image: MetadataImage): PeerApi | undefined {
  if (image.topics.has(INTRUDER)) return 'CreateTopics';
  if (!image.topics.has(name)) return 'DeleteTopics';
  if (image.topics.get(name)?.partitions.size === PARTITIONS) return 'CreatePartitions';
  return image.topicConfig(name).get(SETTING.name) === SETTING.value ? 'IncrementalAlterConfigs' : undefined;
}

function* hasGroup(send: Send): Script<boolean> {
  return (yield* send('ListGroups', 4, {}))?.groups.some(({ groupId }) => groupId === INTRUDER) === true;
}

export const intrusions: readonly Intrusion[] = [
  {
    name: 'Produce',
    goesTo: 'leader',
    *attempt(send, index) {
      const batch = {
        producerId: PRODUCER_ID,
        producerEpoch: 0,
        baseSequence: 0,
        records: [{ timestamp: 0, key: null, value: null }],
      };
      const records = buildBatch(batch, { digest: nodeDigest(), compression: nodeCompression() });
      const answer = yield* send('Produce', 9, {
        acks: 1,
        timeoutMs,
        topicData: [{ name, partitionData: [{ index, records }] }],
      });
      return answer?.responses[0]?.partitionResponses[0]?.errorCode;
    },
    *hasTrace(send, index) {
      const answer = yield* send('DescribeProducers', 0, { topics: [{ name, partitionIndexes: [index] }] });
      const producers = answer?.topics[0]?.partitions[0]?.activeProducers ?? [];
      return producers.some(({ producerId }) => producerId === PRODUCER_ID);
    },
  },
  {
    name: 'OffsetCommit',
    goesTo: 'group',
    *attempt(send, partitionIndex) {
      const topics = [{ name, partitions: [{ partitionIndex, committedOffset: 1 }] }];
      return (yield* send('OffsetCommit', 8, { groupId: INTRUDER, topics }))?.topics[0]?.partitions[0]
        ?.errorCode;
    },
    hasTrace: hasGroup,
  },
  {
    name: 'JoinGroup',
    goesTo: 'group',
    *attempt(send) {
      const protocols = [{ name: 'any', metadata: new Uint8Array(0) }];
      const join = { groupId: INTRUDER, sessionTimeoutMs: 10_000, protocolType: 'any', protocols };
      return (yield* send('JoinGroup', 3, join))?.errorCode;
    },
    hasTrace: hasGroup,
  },
  {
    name: 'InitProducerId',
    goesTo: 'transaction',
    *attempt(send) {
      return (yield* send('InitProducerId', 4, {
        transactionalId: INTRUDER,
        transactionTimeoutMs: timeoutMs,
      }))?.errorCode;
    },
    *hasTrace(send) {
      const listed = (yield* send('ListTransactions', 0, {}))?.transactionStates ?? [];
      return listed.some(({ transactionalId }) => transactionalId === INTRUDER);
    },
  },
  {
    name: 'Metadata',
    *attempt(send) {
      return (yield* send('Metadata', 9, { topics: [{ name: INTRUDER }], allowAutoTopicCreation: true }))
        ?.topics[0]?.errorCode;
    },
  },
  {
    name: 'CreateTopics',
    *attempt(send) {
      const topics = [{ name: INTRUDER, numPartitions: 1, replicationFactor: 1 }];
      return (yield* send('CreateTopics', 7, { topics, timeoutMs }))?.topics[0]?.errorCode;
    },
  },
  {
    name: 'CreatePartitions',
    *attempt(send) {
      const topics = [{ name, count: PARTITIONS, assignments: null }];
      return (yield* send('CreatePartitions', 3, { topics, timeoutMs }))?.results[0]?.errorCode;
    },
  },
  {
    name: 'DeleteTopics',
    *attempt(send) {
      return (yield* send('DeleteTopics', 5, { topicNames: [name], timeoutMs }))?.responses[0]?.errorCode;
    },
  },
  {
    name: 'IncrementalAlterConfigs',
    *attempt(send) {
      const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: name, configs: [SETTING] }];
      return (yield* send('IncrementalAlterConfigs', 1, { resources }))?.responses[0]?.errorCode;
    },
  },
  {
    name: 'DeleteAcls',
    *attempt(send) {
      return (yield* send('DeleteAcls', 2, { filters: [EVERY_ACL] }))?.filterResults[0]?.errorCode;
    },
    *hasTrace(send) {
      const listed = yield* send('DescribeAcls', 2, EVERY_ACL);
      return listed !== undefined && listed.resources.length < DENIALS.length;
    },
  },
];
