/**
 * A missing permission or a policy of the operator is no bug of the broker. This file recognizes both in a
 * response, and names what the account lacks, so that the case ends as untestable and does not fail.
 *
 * Shape   pure functions.
 * Source  observed on Apache Kafka 4.3.1 with StandardAuthorizer.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { harmless } from '../../wire/harmless.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { asList } from '../client/destinations.ts';
import type { Ending, UntestableCause } from '../endings.ts';
import { firstErrorOf } from '../responses/wrong-response.ts';

type Resource = 'topic' | 'group' | 'transactional id' | 'cluster';

/** The error codes …_AUTHORIZATION_FAILED, each with its kind of resource. */
const resources: ReadonlyMap<unknown, Resource> = new Map([
  [29, 'topic'],
  [30, 'group'],
  [31, 'cluster'],
  [53, 'transactional id'],
]);
const policyForbids = 'a policy of the cluster forbids what the case needs';
const lacks = 'the account lacks the permission';
const policyViolation = 44;
/** The APIs for which POLICY_VIOLATION means a policy. For DeleteRecords it means a compacted topic. */
const withPolicy = /^(CreateTopics|CreatePartitions|DeleteTopics|(Incremental)?AlterConfigs)$/;

/**
 * The ACL operation that each API needs, perhaps only on one kind of resource. The first matching row counts.
 */
const operations: readonly (readonly [api: RegExp, operation: string, only?: Resource])[] = [
  [/^CreateTopics$/, 'Create'],
  [/^(DeleteTopics|DeleteRecords|DeleteGroups)$/, 'Delete'],
  [/^OffsetDelete$/, 'Delete', 'group'],
  [/^(DescribeConfigs|DescribeClientQuotas|ListConfigResources)$/, 'DescribeConfigs'],
  [/^((Incremental)?AlterConfigs|AlterClientQuotas)$/, 'AlterConfigs'],
  [/^Metadata$/, 'Describe, or Create for a new one,'],
  [/^DescribeProducers$/, 'Read'],
  [/Describe|^List|^(FindCoordinator|OffsetFetch|OffsetForLeaderEpoch)$/, 'Describe'],
  [/^InitProducerId$/, 'Write on a topic, or IdempotentWrite', 'cluster'],
  [/^(CreatePartitions|ElectLeaders|UpdateFeatures|UnregisterBroker|.*Acls|.*RaftVoter)$/, 'Alter'],
  [/^Alter(PartitionReassignments|ReplicaLogDirs|UserScramCredentials)$/, 'Alter'],
  [/./, 'ClusterAction', 'cluster'],
  [/./, 'Write', 'transactional id'],
  [/^(Produce|AddPartitionsToTxn)$/, 'Write'],
  [/./, 'Read'],
];

interface Found {
  readonly row: Tree;
  readonly code: number;
  /** The name in the row, or in the nearest enclosing row that has one. */
  readonly name: Value | undefined;
}

const nameFields = ['name', 'topic', 'topicName', 'resourceName', 'groupId', 'key', 'topicId'];

/** Lists the rows with an error code at any depth, each with the name of its resource. */
function failedRows(row: Tree, above?: Value): Found[] {
  const name = nameFields.map((field) => row[field]).find((each) => typeof each === 'string') ?? above;
  const code = Number(row.errorCode || row.partitionErrorCode);
  const inner = Object.values(row).flatMap(asList);
  return [...(code ? [{ row, code, name }] : []), ...inner.flatMap((each) => failedRows(each ?? {}, name))];
}

/** A request as it was sent. */
export interface Sent {
  readonly api: string;
  readonly version: number;
  readonly body: Tree;
}

const untestableEnding = (cause: UntestableCause, reason: string): Ending => ({
  kind: 'untestable',
  cause,
  reason,
});

/**
 * Returns an `untestable` ending if the response shows a missing permission or a policy of the cluster. A
 * permission in `used` has worked before, and does not count as missing.
 */
export function refusalIn(
  { api, version, body: request }: Sent,
  response: Tree,
  used?: ReadonlySet<string>,
): Ending | undefined {
  // These versions have no error code for a refusal.
  if (api === 'DescribeLogDirs' && version < 3 && asList(response.results).length === 0)
    return untestableEnding(
      'permission',
      `${lacks} Describe on the cluster, or the broker has no log directory: ${api} v${version} listed none`,
    );

  const found = failedRows(firstErrorOf(response) ? response : {}).find(
    ({ code }) => resources.has(code) || (code === policyViolation && withPolicy.test(api)),
  );
  if (!found) return undefined;

  const answered = `${api} answered ${errorName(found.code)}`;
  const resource = resources.get(found.code);
  if (resource === undefined)
    return untestableEnding(
      'policy',
      `${policyForbids}: ${answered}${found.row.errorMessage ? ` (${harmless(String(found.row.errorMessage))})` : ''}`,
    );

  // Every account gets this for transactional records without a transactional id.
  if (resource === 'transactional id' && api === 'Produce' && (request.transactionalId ?? null) === null)
    return undefined;
  if (api === 'Fetch' && isOfReplica(request))
    return untestableEnding('permission', `${lacks} ClusterAction on the cluster: ${answered}`);
  const permission = permissionFor(api, resource, namesIn(request)[resource] ?? found.name);
  return used?.has(permission)
    ? undefined
    : untestableEnding('permission', `${lacks} ${permission}: ${answered}`);
}

/** Returns the group and the transactional id that a request names. `false` stands for no name. */
const namesIn = (request: Tree): Partial<Record<Resource, Value | undefined>> => ({
  group: request.groupId,
  'transactional id': request.transactionalId ?? request.v3AndBelowTransactionalId ?? false,
  cluster: false,
});

/** Names the permission that the API needs, such as `Read on the topic "orders"`. */
function permissionFor(api: string, resource: Resource, name: Value | undefined): string {
  const [, operation] = operations.find(([form, , only = resource]) => form.test(api) && only === resource)!;
  return `${operation} on the ${resource}${typeof name === 'string' ? ` "${name.slice(0, 250)}"` : ''}`;
}

/** The permissions that a request has used if it has succeeded. */
export function permissionsOf({ api, body }: Sent): string[] {
  // Produce needs its transactional id only for transactional records.
  const named = Object.entries(api === 'Produce' ? {} : namesIn(body));
  const isOfTopics = /^(Produce|Fetch|ListOffsets|OffsetCommit)$/.test(api) && !isOfReplica(body);
  const topics = asList(isOfTopics ? (body.topics ?? body.topicData) : []).flatMap((row) => [
    row.name ?? row.topic,
    row.topicId,
  ]);
  return [...named, ...topics.map((name) => ['topic', name])]
    .filter(([, name]) => typeof name === 'string')
    .map(([resource, name]) => permissionFor(api, resource as Resource, name))
    .flatMap((each) => [each, each.replace(/^(Read|Write) /, 'Describe ')]);
}

const isOfReplica = ({ replicaId, replicaState }: Tree): boolean =>
  Number(replicaId ?? (replicaState as Tree | undefined)?.replicaId ?? -1) >= 0;
