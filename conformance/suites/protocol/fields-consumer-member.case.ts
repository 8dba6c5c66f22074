import { defineCase } from '../../case.ts';
import { runnerClientId } from '../../driver/client/ids.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { expectFields, inEachVersion, onlyValues } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-consumer-member',
  why: 'Operators find a consumer by its client id, instance id and rack, and use the epochs to check whether its group is stable.',
  checks: ['CGP-013', 'RSP-001', 'RSP-003', 'RSP-007', 'RSP-027'],
  since: consumerProtocolRelease,
  apis: { ...consumerApis, ConsumerGroupDescribe: 0, ListGroups: 5 },

  async run(context) {
    // One member joins a consumer group, and the case checks how the group is described. Descriptive fields
    // may be empty but not wrong (RSP-027), and should be filled in (RSP-007). `onlyValues` lists the
    // permitted values.
    const { client } = context;
    const [topic, member] = await openConsumersOnTopic(context, 1, 1, {
      instanceId: 'instance-1',
      assignor: 'range',
    });
    const { id, groupId } = member!;
    const joined = await member!.beat({ rackId: 'rack-1' });
    const heartbeat = ['ConsumerGroupHeartbeat', client.version('ConsumerGroupHeartbeat')] as const;
    expectFields(context, 'RSP-003', heartbeat, joined, { memberId: onlyValues(id, null) });
    await untilAssigned(context, [member!], 1);

    const body = { groupIds: [groupId] };
    await inEachVersion(context, 'RSP-001', 'ConsumerGroupDescribe', {
      body,
      expected: { 'groups.groupId': [groupId] },
    });
    const listed = await client.call('ListGroups', 5, {});
    const own = listed.groups.filter((group) => group.groupId === groupId);
    expectFields(
      context,
      'CGP-013',
      ['ListGroups', 5],
      { groups: own },
      {
        'groups.groupType': { because: 'consumer', holds: (types) => /^consumer$/i.test(types.join()) },
      },
    );
    await inEachVersion(context, 'RSP-027', 'ConsumerGroupDescribe', {
      body,
      expected: {
        'groups.assignorName': onlyValues('range', ''),
        'groups.members.clientId': onlyValues(runnerClientId, ''),
        'groups.members.instanceId': onlyValues('instance-1', '', null),
        'groups.members.rackId': onlyValues('rack-1', '', null),
        'groups.members.memberType': onlyValues(1, -1),
      },
    });
    const topicId = await client.topicId(topic);
    await inEachVersion(context, 'RSP-007', 'ConsumerGroupDescribe', {
      body,
      expected: {
        'groups.groupEpoch': [member!.epoch],
        'groups.assignmentEpoch': [member!.epoch],
        'groups.assignorName': ['range'],
        'groups.authorizedOperations': [-(2 ** 31)],
        'groups.members.clientId': [runnerClientId],
        'groups.members.instanceId': ['instance-1'],
        'groups.members.rackId': ['rack-1'],
        'groups.members.memberType': [1],
        'groups.members.subscribedTopicRegex': onlyValues('', null),
        'groups.members.assignment.topicPartitions.topicId': [topicId],
        'groups.members.targetAssignment.topicPartitions.topicId': [topicId],
      },
    });
  },
});
