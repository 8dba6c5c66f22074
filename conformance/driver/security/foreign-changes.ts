/**
 * A user may run ktck against a cluster with real data, so a case must change only what the run has created.
 * This file finds any other change in a request. Such a request is not sent to a cluster that ktck has not
 * started.
 *
 * Shape   pure functions. A topic name that is invalid belongs to nobody, and so does a topic id that no
 *         response has named. An API that is neither listed as harmless nor examined here counts as a foreign
 *         change.
 */
import type { ApiName } from '../../../spec/protocol/api-keys.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { asList } from '../client/destinations.ts';

export interface Ownership {
  /** Whether the topic, group or client id belongs to the run. */
  isOwnName(name: string): boolean;
  /** Returns the name that a response has given for the topic id. */
  topicNameOf(id: string): string | undefined;
  /** Whether the user name or principal is that of an account of the case. */
  isOwnUser(name: string): boolean;
  /** Whether the name is the id of a broker. The empty name means all brokers. */
  isBroker(name: string): boolean;
  maySetScram(name: string, mechanism: number): boolean;
}

/** A node id that no cluster is expected to have. Requests about this node change nothing. */
export const noNode = 987_654;

const harmlessApis: ReadonlySet<string> = new Set<ApiName>([
  // They only read.
  'ApiVersions',
  'Metadata',
  'Fetch',
  'ListOffsets',
  'OffsetForLeaderEpoch',
  'OffsetFetch',
  'FindCoordinator',
  'ConsumerGroupDescribe',
  'DescribeAcls',
  'DescribeClientQuotas',
  'DescribeCluster',
  'DescribeConfigs',
  'DescribeDelegationToken',
  'DescribeGroups',
  'DescribeLogDirs',
  'DescribeProducers',
  'DescribeQuorum',
  'DescribeTopicPartitions',
  'DescribeTransactions',
  'DescribeUserScramCredentials',
  'ListConfigResources',
  'ListGroups',
  'ListPartitionReassignments',
  'ListTransactions',
  'GetTelemetrySubscriptions',
  // Logins, and tokens, which a request names by their secret.
  'SaslHandshake',
  'SaslAuthenticate',
  'CreateDelegationToken',
  'RenewDelegationToken',
  'ExpireDelegationToken',
  // The requests of any application. Their names are not examined: cases also send invalid and internal ones.
  'CreateTopics',
  'Produce',
  'InitProducerId',
  'AddPartitionsToTxn',
  'AddOffsetsToTxn',
  'TxnOffsetCommit',
  'EndTxn',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'LeaveGroup',
  'ConsumerGroupHeartbeat',
  'OffsetCommit',
]);

const topicResource = 2;
const brokerResource = 4;
const groupResource = 32;
const canBeTopic = (name: string): boolean => /^[\w.-]{1,249}$/.test(name) && !/^\.\.?$/.test(name);
const textIn = (value: Value | undefined): string => (typeof value === 'string' ? value : '');

/**
 * Names what the request would change that the run does not own, such as `the topic orders`; `undefined` if
 * there is nothing.
 */
export function foreignChangeIn(api: string, body: Tree, own: Ownership): string | undefined {
  if (harmlessApis.has(api) || body.validateOnly === true) return undefined;

  const firstForeign = (kind: string, names: readonly (Value | undefined)[]): string | undefined => {
    const canExist = (name: string): boolean => (kind === 'group' ? name !== '' : canBeTopic(name));
    const found = names.map(textIn).find((name) => canExist(name) && !own.isOwnName(name));
    return found && `the ${kind} ${found}`;
  };
  const isOwn = (name: Value | undefined): boolean =>
    own.isOwnName(textIn(name)) || own.isOwnUser(textIn(name));
  const isOwnAcl = (principal: Value | undefined, name: Value | undefined): boolean =>
    isOwn(principal) || isOwn(textIn(principal).replace(/^User:/, '')) || own.isOwnName(textIn(name));

  switch (api) {
    case 'DeleteTopics':
    case 'DeleteRecords':
    case 'CreatePartitions':
    case 'AlterPartitionReassignments':
      return firstForeign('topic', [
        ...asList(body.topicNames),
        ...asList(body.topics).flatMap(({ name, topicId }) => [name, own.topicNameOf(textIn(topicId))]),
      ]);
    case 'AlterReplicaLogDirs':
    case 'WriteTxnMarkers': {
      const topics = asList(body.dirs ?? body.markers).flatMap((each) => asList(each.topics));
      return firstForeign(
        'topic',
        topics.map(({ name }) => name),
      );
    }
    case 'ElectLeaders':
      if (body.topicPartitions === null) return 'the leaders of all topics';
      return firstForeign(
        'topic',
        asList(body.topicPartitions).map(({ topic }) => topic),
      );
    case 'DeleteGroups':
    case 'OffsetDelete':
      return firstForeign('group', [...asList(body.groupsNames), body.groupId]);
    case 'AlterConfigs':
    case 'IncrementalAlterConfigs': {
      const changesBroker = asList(body.resources).some(
        (each) => each.resourceType === brokerResource && own.isBroker(textIn(each.resourceName)),
      );
      if (changesBroker) return 'the settings of a broker';
      const named = asList(body.resources).filter(
        ({ resourceType }) => resourceType === topicResource || resourceType === groupResource,
      );
      return firstForeign(
        'settings of',
        named.map(({ resourceName }) => resourceName),
      );
    }
    case 'UpdateFeatures':
      return asList(body.featureUpdates).length > 0 ? 'the level of a feature' : undefined;
    case 'CreateAcls':
      return asList(body.creations).every((acl) => isOwnAcl(acl.principal, acl.resourceName))
        ? undefined
        : 'the ACLs of other users';
    case 'DeleteAcls':
      return asList(body.filters).every(matchesOnlyOwnAcls) ? undefined : 'the ACLs of other users';
    case 'AlterClientQuotas':
      return asList(body.entries).every(({ entity }) =>
        asList(entity).some(({ entityName }) => isOwn(entityName)),
      )
        ? undefined
        : 'a quota of other clients';
    case 'AlterUserScramCredentials':
      return [...asList(body.upsertions), ...asList(body.deletions)].every(
        ({ name, mechanism }) =>
          name === '' || own.isOwnName(textIn(name)) || own.maySetScram(textIn(name), Number(mechanism)),
      )
        ? undefined
        : 'a SCRAM credential';
    case 'UnregisterBroker':
    case 'ControlledShutdown':
    case 'AlterPartition':
    case 'AllocateProducerIds':
    case 'AddRaftVoter':
    case 'RemoveRaftVoter':
      return (body.brokerId ?? body.voterId) === noNode ? undefined : `the cluster with ${api}`;
    case 'LeaderAndIsr':
    case 'StopReplica':
    case 'UpdateMetadata':
      // Every broker rejects this epoch as stale.
      return body.controllerEpoch === -1 ? undefined : `the cluster with ${api}`;
    default:
      return `the cluster with ${api}`;
  }

  /**
   * Whether an ACL filter matches only ACLs of the run. The pattern type 2, "match", also finds the wildcard
   * and shorter prefixes.
   */
  function matchesOnlyOwnAcls({ principalFilter, resourceNameFilter, patternTypeFilter }: Tree): boolean {
    return isOwnAcl(principalFilter, patternTypeFilter === 2 ? undefined : resourceNameFilter);
  }
}
