import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { admittedAtOnce } from '../../testkit/groups/classic-member.ts';

export default defineCase({
  id: 'groups/id-of-another-kind',
  why: 'Two members with one instance id would fence each other.',
  checks: ['GRP-026'],
  apis: { ...groupApis, JoinGroup: 5 },

  async run(context) {
    // A client gets a member id as a dynamic member, and joins with it and with the instance id of a static
    // member. It must be refused, and the static member must stay.
    const { client, expect } = context;
    const group = await findGroup(context);
    const [present] = await group.stable({ instanceId: 'one' });
    const member = await group.member();
    await member.takeId();
    if (client.preconditions.learnt.admitsAtOnce) context.untestable(admittedAtOnce);
    member.options = { instanceId: 'one' };
    expect(
      'GRP-026',
      (await invalidRequest('GRP-026', 'JoinGroup', member.join())).errorCode,
      'JoinGroup with instance id and the id of a dynamic member',
      'error',
    ).notEquals(0);
    if (context.canCheck({ DescribeGroups: 0 }))
      expect(
        'GRP-026',
        (await group.describe()).members.length,
        'members afterwards',
        'cluster-state',
      ).equals(1);
    expect('GRP-026', await present!.heartbeat(), 'Heartbeat of the member with this instance id').isError(
      'NONE',
    );
    await client.expectAlive();
  },
});
