/** Mutants of the fields of responses. `npm run mutants -- --fields` changes each of the others. */
import type { Mutant } from './define.ts';

const elections = 'reference/cluster/quorum/election-requests.ts';

export const responseFieldMutants: readonly Mutant[] = [
  {
    id: 'RSP-001-a',
    requirement: 'RSP-001',
    file: 'reference/partitions/offsets/offset-for-leader-epoch.ts',
    from: 'partition: query.partition, // RSP-001',
    to: 'partition: 0,',
    killedBy: 'protocol/fields-named-partitions',
  },
  {
    id: 'RSP-002-a',
    requirement: 'RSP-002',
    file: 'reference/coordinators/apis/list-groups.ts',
    from: 'respond.answer({ groups: wanted });',
    to: 'respond.answer({ errorCode: -1, groups: wanted });',
    killedBy: 'protocol/fields-no-errors',
  },
  {
    id: 'RSP-003-a',
    requirement: 'RSP-003',
    file: 'reference/coordinators/groups/group.ts',
    from: 'groupInstanceId: member.instanceId, // RSP-003',
    to: 'groupInstanceId: null,',
    killedBy: 'protocol/fields-classic-member',
  },
  {
    id: 'RSP-004-a',
    requirement: 'RSP-004',
    file: 'reference/node/apis/metadata.ts',
    from: 'isInternal: isInternalTopic(topic.name),',
    to: 'isInternal: !isInternalTopic(topic.name),',
    killedBy: 'protocol/fields-plain-topic',
  },
  {
    id: 'RSP-010-a',
    requirement: 'RSP-010',
    file: elections,
    from: 'topicName: CLUSTER_METADATA_TOPIC, partitions: [partition] }], // RSP-010',
    to: "topicName: partition.leaderId === self.id ? '' : CLUSTER_METADATA_TOPIC, partitions: [partition] }],",
    killedBy: 'protocol/fields-quorum-leader',
  },
  {
    id: 'RSP-011-a',
    requirement: 'RSP-011',
    file: elections,
    from: 'leader?.id === self.id ? ownAddress : leader?.address;',
    to: 'leader?.id === self.id ? undefined : leader?.address;',
    killedBy: 'protocol/fields-quorum-leader',
  },
  {
    id: 'RSP-014-a',
    requirement: 'RSP-014',
    file: 'reference/cluster/membership/heartbeat.ts',
    from: 'isCaughtUp, // RSP-014',
    to: "isCaughtUp: isCaughtUp && stateOf(broker) === 'FENCED',",
    killedBy: 'protocol/fields-of-the-controller',
  },
];
