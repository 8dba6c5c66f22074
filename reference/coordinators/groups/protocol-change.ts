/**
 * Turns a group with members from one protocol to the other while its members go on.
 *
 * Shape   `toConsumerGroup` makes the records of the new group, `toClassicGroup` the new group; the
 *         coordinator writes both and puts them in the place of the old one.
 * Units   wall milliseconds.
 * Errors  `undefined` for a group of clients that are no consumers of Apache Kafka, or have an assignor of
 *         their own.
 * Source  Apache Kafka 4.3.1,
 *         org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup#fromClassicGroup and
 *         org.apache.kafka.coordinator.group.classic.ClassicGroup#fromConsumerGroup
 */
import type { Now } from '../../core/base/actor.ts';
import { assignmentOf, NOTHING, sinceEpoch } from '../consumer-groups/assignment.ts';
import { Changes } from '../consumer-groups/changes.ts';
import { ConsumerGroup } from '../consumer-groups/consumer-group.ts';
import { currentValueOf, metadataOf } from '../consumer-groups/member.ts';
import type { ConsumerGroupTools } from '../consumer-groups/tools.ts';
import {
  assignmentBytes,
  partitionsIn,
  readAssignment,
  readSubscription,
  subscriptionOf,
} from './consumer-protocol.ts';
import { Group } from './group.ts';
import { metadataFor, NO_ASSIGNMENT, type Protocol } from './member.ts';

/** @requirement CGP-016 CGP-045 */
export function toConsumerGroup(from: Group, { image, hashes }: ConsumerGroupTools): Changes | undefined {
  if (from.protocolType !== 'consumer') return undefined; // CGP-022
  const { generation: epoch } = from;
  const changes = new Changes(new ConsumerGroup(from.id, from.offsets));
  for (const member of from.members.values()) {
    const { id: memberId, protocols } = member;
    const subscription = readSubscription(
      metadataFor(member, from.protocolName ?? protocols[0]?.name ?? null),
    );
    const assignment = readAssignment(member.assignment);
    if (subscription === undefined || assignment === undefined || assignment.userData?.length)
      return undefined; // CGP-047
    const topicPartitions = partitionsIn(assignment.assignedPartitions, image());
    const assigned = sinceEpoch(assignmentOf(topicPartitions), epoch);
    const current = { epoch, previousEpoch: epoch, progress: 'STABLE', assigned, revoking: NOTHING } as const;
    changes.put(
      {
        kind: 'ConsumerGroupMemberMetadata',
        memberId,
        value: metadataOf(subscriptionOf(member, subscription)),
      },
      { kind: 'ConsumerGroupTargetAssignmentMember', memberId, value: { topicPartitions } },
      { kind: 'ConsumerGroupCurrentMemberAssignment', memberId, value: currentValueOf(current) },
    );
  }
  changes.put(
    {
      kind: 'ConsumerGroupMetadata',
      value: { epoch, metadataHash: hashes.ofAll(changes.group.topics(), image()) },
    },
    {
      kind: 'ConsumerGroupTargetAssignmentMetadata',
      value: { assignmentEpoch: epoch, assignmentTimestamp: 0 },
    },
  );
  return changes;
}

/** Converts a consumer group whose members all use the classic protocol into a classic group. */
export function toClassicGroup(
  from: ConsumerGroup,
  generation: number,
  { image }: ConsumerGroupTools,
  now: Now,
): Group {
  const group = new Group(from.id, from.offsets);
  for (const member of from.members.values()) {
    const { id, instanceId, clientId, clientHost, rebalanceTimeoutMs, classic } = member;
    const { sessionTimeoutMs, supportedProtocols: protocols } = classic!;
    group.add({
      id,
      instanceId,
      clientId,
      clientHost,
      rebalanceTimeoutMs,
      sessionTimeoutMs,
      protocols,
      assignment: NO_ASSIGNMENT,
      isNew: false,
      join: undefined,
      sync: undefined,
      session: undefined,
    });
  }
  group.generation = generation;
  group.protocolType = from.protocolType;
  group.protocolName = group.chosenProtocol();
  for (const member of group.members.values()) {
    const target = from.targets.get(member.id) ?? NOTHING;
    member.assignment = assignmentBytes(target, metadataFor(member, group.protocolName), image());
  }
  group.state = 'Stable';
  group.stateSinceMs = now.wallMs;
  group.readTopics();
  return group;
}

/** Returns the given protocols that all members with the classic protocol support. */
export function sharedProtocols(
  { members }: ConsumerGroup,
  protocols: readonly Protocol[],
): ReadonlySet<string> {
  let shared = new Set(protocols.map(({ name }) => name));
  for (const { classic } of members.values())
    if (classic !== null)
      shared = new Set(classic.supportedProtocols.map(({ name }) => name).filter((name) => shared.has(name)));
  return shared;
}

/** Whether every member can go on with the classic protocol alone. */
export function hasOnlyClassicMembers(group: ConsumerGroup): boolean {
  const members = [...group.members.values()];
  const protocols = members[0]?.classic?.supportedProtocols ?? [];
  return members.every(({ classic }) => classic !== null) && sharedProtocols(group, protocols).size > 0;
}
