import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';

export default defineCase({
  id: 'groups/full',
  why: 'A group that is too large would never finish a rebalance.',
  checks: ['GRP-019'],
  apis: groupApis,
  needs: ['config'],
  config: { 'group.max.size': '2' },
  minEvidence: { refused: 1 },

  async run(context) {
    const { expect, evidence } = context;
    const group = await findGroup(context);
    const [a, b] = await group.stable({}, {});
    const { errorCode } = await (await group.member()).join();
    expect('GRP-019', errorCode, 'JoinGroup of a third client').isError('GROUP_MAX_SIZE_REACHED');
    await context.eachExample([a!, b!], async (member) => {
      expect('GRP-019', await member.heartbeat(), 'Heartbeat of a member').equals(0);
    });
    evidence('refused');
  },
});
