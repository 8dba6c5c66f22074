import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { expectFields, onlyValues } from './response-fields.ts';

const instanceId = 'instance-1';

export default defineCase({
  id: 'protocol/fields-replaced-member',
  why: 'A static member may restart with another client id, and its coordinator reuses the entry of the former process.',
  checks: ['RSP-027'],
  apis: { ...groupApis, JoinGroup: 5, SyncGroup: 3, DescribeGroups: 0 },

  async run(context) {
    // A static member joins twice with different client ids. DescribeGroups may show either one or none, but
    // no other.
    const { client, untestable } = context;
    const group = await findGroup(context);
    for (const clientId of ['first', 'second']) {
      const member = await group.member({ instanceId, clientId });
      if ((await member.join()).errorCode !== NONE) untestable('a static member cannot join (GRP-017)');
      await member.mustSync();
    }

    expectFields(
      context,
      'RSP-027',
      ['DescribeGroups', client.version('DescribeGroups')],
      { groups: [await group.describe()] },
      {
        'groups.members.clientId': onlyValues('second', 'first', ''),
        'groups.members.groupInstanceId': onlyValues(instanceId, '', null),
      },
    );
  },
});
