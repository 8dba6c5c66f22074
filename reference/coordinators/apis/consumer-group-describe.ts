/**
 * ConsumerGroupDescribe: the state, the members and the partitions of consumer groups.
 *
 * Errors  per group: UNSUPPORTED_VERSION while the cluster has no `group.version`, INVALID_GROUP_ID for an
 *         empty id, GROUP_ID_NOT_FOUND for an unknown or classic group, COORDINATOR_LOAD_IN_PROGRESS and
 *         NOT_COORDINATOR.
 * Source  Apache Kafka 4.3.1,
 *         org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup#asDescribedGroup; KIP-848
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { accessOf } from '../../security/authorization/access.ts';
import { authorizedOperations, NOT_ASKED } from '../../security/authorization/authorized-operations.ts';
import { type Assignment, listOf, NOTHING, type Owned } from '../consumer-groups/assignment.ts';
import { ConsumerGroup } from '../consumer-groups/consumer-group.ts';
import type { ConsumerMember } from '../consumer-groups/member.ts';
import { isConsumerProtocolEnabled } from '../consumer-groups/settings.ts';
import { assignorOf } from '../consumer-groups/update-member.ts';
import type { CoordinatorContext } from './coordinator-context.ts';

type Described = NonNullable<Draft<Messages['ConsumerGroupDescribeResponse']>['groups']>[number];

/** @requirement CGP-013 */
export const consumerGroupDescribeHandler =
  ({ groups, config, image }: CoordinatorContext): ApiHandler<'ConsumerGroupDescribe'> =>
  (request, respond) => {
    const { body } = request;
    const access = accessOf(request);
    const isEnabled = isConsumerProtocolEnabled(config(), image());
    const described = body.groupIds.map((groupId): Described => {
      if (!isEnabled) return { groupId, errorCode: errorCodes.UNSUPPORTED_VERSION };
      if (!access.allows('Describe', 'Group', groupId))
        return { groupId, errorCode: errorCodes.GROUP_AUTHORIZATION_FAILED };
      const found = groupId === '' ? errorCodes.INVALID_GROUP_ID : groups.existing(groupId);
      if (found === errorCodes.GROUP_ID_NOT_FOUND) return notFound(groupId, `Group ${groupId} not found.`);
      if (typeof found === 'number') return { groupId, errorCode: found };
      const { group } = found;
      if (!(group instanceof ConsumerGroup))
        return notFound(groupId, `Group ${groupId} is not a consumer group.`);
      const members = [...group.members.values()].map((member) =>
        describe(member, group.targets.get(member.id) ?? NOTHING, image()),
      );
      if (!members.flatMap(topicsOf).every((name) => access.allows('Describe', 'Topic', name)))
        return { groupId, errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }; // ACL-029
      return {
        groupId,
        errorCode: errorCodes.NONE,
        authorizedOperations: body.includeAuthorizedOperations
          ? authorizedOperations(access, 'Group', groupId)
          : NOT_ASKED,
        assignorName: assignorOf(group, config()),
        groupState: group.state,
        groupEpoch: group.epoch,
        assignmentEpoch: group.targetEpoch,
        members,
      };
    });
    respond.answer({ groups: described });
  };

const notFound = (groupId: string, errorMessage: string): Described => ({
  groupId,
  errorCode: errorCodes.GROUP_ID_NOT_FOUND,
  errorMessage,
});

type Member = NonNullable<Described['members']>[number];

const topicsOf = ({ assignment, targetAssignment }: Member): string[] =>
  [assignment, targetAssignment]
    .flatMap((one) => one?.topicPartitions ?? [])
    .map(({ topicName = '' }) => topicName);

/** A member still has what it was told to give up. */
const describe = (member: ConsumerMember, target: Assignment, image: MetadataImage): Member => ({
  memberId: member.id,
  instanceId: member.instanceId,
  rackId: member.rackId,
  memberEpoch: member.epoch,
  clientId: member.clientId,
  clientHost: member.clientHost,
  subscribedTopicNames: member.topics,
  subscribedTopicRegex: member.expression,
  assignment: { topicPartitions: named(allOf(member), image) },
  targetAssignment: { topicPartitions: named(target, image) },
  memberType: member.classic === null ? 1 : 0,
});

function allOf({ assigned, revoking }: ConsumerMember): Assignment {
  const all = new Map<string, Set<number>>();
  for (const { topicId, partitions } of [...listOf(assigned), ...listOf(revoking)])
    all.set(topicId, new Set([...(all.get(topicId) ?? []), ...partitions]));
  return all;
}

const named = (assignment: Assignment | Owned, { topicsById }: MetadataImage) =>
  listOf(assignment).flatMap(({ topicId, partitions }) => {
    const topicName = topicsById.get(topicId)?.name;
    return topicName === undefined ? [] : [{ topicId, topicName, partitions }];
  });
