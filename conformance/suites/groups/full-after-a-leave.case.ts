import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';

export default defineCase({
  id: 'groups/full-after-a-leave',
  why: 'A consumer whose rejoin is rejected must not remain a member.',
  checks: ['GRP-027', 'GRP-046'],
  apis: { ...groupApis, DescribeGroups: 0 },
  needs: ['config'],
  config: { 'group.max.size': '2' },

  async run(context) {
    // One of two members leaves a full group, and two new clients join before the other member does. That
    // member must be refused and removed.
    const { client, expect } = context;
    const group = await findGroup(context);
    const [leaving, late] = await group.stable({}, {});
    expect('GRP-046', (await late!.join()).errorCode, 'JoinGroup of a member of the full group').isError(
      'NONE',
    );
    await leaving!.mustLeave();
    for (let newcomer = 0; newcomer < 2; newcomer++) await (await group.member()).sendJoin();
    const count = async () => ((await group.describe()).members as readonly unknown[]).length;
    expect(
      'GRP-046',
      await client.eventually(count, (members) => members === 3),
      'members after two new clients',
      'cluster-state',
    )
      .equals(3)
      .orStop();
    expect('GRP-027', (await late!.join()).errorCode, 'JoinGroup of a member after two new clients').isError(
      'GROUP_MAX_SIZE_REACHED',
    );
    expect('GRP-027', await late!.heartbeat(), 'its next Heartbeat').isError('UNKNOWN_MEMBER_ID');
  },
});
