import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { runnerClientId } from '../../driver/client/ids.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription, encodeText } from '../../testkit/groups/classic-requests.ts';
import { expectFields, expectFieldsInVersion, inEachVersion, onlyValues } from './response-fields.ts';

const instanceId = 'instance-1';

export default defineCase({
  id: 'protocol/fields-classic-member',
  why: 'The leader assigns partitions from the member metadata in the JoinGroup response, and clients fail if the protocol does not match theirs.',
  checks: ['RSP-001', 'RSP-002', 'RSP-003', 'RSP-007', 'RSP-027'],
  apis: { ...groupApis, JoinGroup: 5, LeaveGroup: 3, DescribeGroups: 0 },

  async run(context) {
    // Take one static member through JoinGroup, SyncGroup, DescribeGroups and LeaveGroup, and check the
    // fields of each response. A path stands for its values in all entries; `onlyValues` lists the permitted
    // values.
    const { client, untestable } = context;
    const group = await findGroup(context);
    const member = await group.member({ instanceId });
    const joined = await member.join();
    if (joined.errorCode !== NONE) untestable('a static member cannot join (GRP-017)');
    expectFields(context, 'RSP-003', ['JoinGroup', client.version('JoinGroup')], joined, {
      protocolType: onlyValues('consumer', null),
      protocolName: onlyValues('range', null),
      skipAssignment: [false],
      'members.memberId': [member.id],
      'members.groupInstanceId': [instanceId],
      'members.metadata': [encodeSubscription('ktck')],
    });
    const synced = await member.sync({ [member.id]: encodeText('a') });
    expectFields(context, 'RSP-003', ['SyncGroup', client.version('SyncGroup')], synced, {
      protocolType: onlyValues('consumer', null),
      protocolName: onlyValues('range', null),
    });

    const body = { groups: [group.id] };
    await inEachVersion(context, 'RSP-001', 'DescribeGroups', {
      body,
      expected: { 'groups.groupId': [group.id] },
    });
    await inEachVersion(context, 'RSP-002', 'DescribeGroups', {
      body,
      expected: { 'groups.errorCode': [NONE] },
    });

    // The descriptive fields of DescribeGroups are read now but checked last, because a difference ends the
    // case.
    const described = await group.describe();
    const leaving = { groupId: group.id, members: [{ memberId: member.id, groupInstanceId: instanceId }] };
    const leaveGroup = ['LeaveGroup', client.version('LeaveGroup')] as const;
    const left = await expectFieldsInVersion(context, 'RSP-001', leaveGroup, {
      isOnce: true,
      body: leaving,
      expected: { 'members.memberId': [member.id], 'members.groupInstanceId': [instanceId] },
    });
    expectFields(context, 'RSP-002', leaveGroup, left, { errorCode: [NONE], 'members.errorCode': [NONE] });
    const describeGroups = ['DescribeGroups', client.version('DescribeGroups')] as const;
    expectFields(
      context,
      'RSP-027',
      describeGroups,
      { groups: [described] },
      {
        'groups.members.clientId': onlyValues(runnerClientId, ''),
        'groups.members.groupInstanceId': onlyValues(instanceId, '', null),
      },
    );
    expectFields(
      context,
      'RSP-007',
      describeGroups,
      { groups: [described] },
      {
        'groups.members.clientId': [runnerClientId],
        'groups.members.groupInstanceId': [instanceId],
        'groups.authorizedOperations': [-(2 ** 31)],
      },
    );
  },
});
