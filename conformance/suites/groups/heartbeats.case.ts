import { defineCase } from '../../case.ts';
import { invalidRequest, unexpected } from '../../driver/endings.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';

export default defineCase({
  id: 'groups/heartbeats',
  why: 'A consumer learns only by errors that it has to join again, and whether it is still a member.',
  checks: ['GRP-006', 'GRP-009', 'GRP-014'],
  apis: groupApis,
  minEvidence: { states: 3 },

  async run(context) {
    const { expect, evidence, client } = context;
    const alone = await (await findGroup(context, 'alone')).member();
    await alone.mustJoin();
    expect('GRP-006.1', await alone.heartbeat(), 'Heartbeat before SyncGroup').isError('NONE');

    const group = await findGroup(context);
    const [a, b] = await group.stable({}, {});
    expect('GRP-006.1', await a!.heartbeat(), 'Heartbeat in a stable group').isError('NONE');
    await context.eachExample([a!.generation - 1, a!.generation + 1], async (generationId) => {
      const what = `for generation ${generationId} instead of ${a!.generation}`;
      expect('GRP-006', await a!.heartbeat({ generationId }), `Heartbeat ${what}`).isError(
        'ILLEGAL_GENERATION',
      );
      const refused = await invalidRequest('GRP-014', 'SyncGroup', a!.sync({}, { generationId }));
      expect('GRP-014', refused.errorCode, `SyncGroup ${what}`).isError('ILLEGAL_GENERATION');
    });
    const memberId = 'ktck-nobody';
    await independently(
      context,
      async () => {
        expect('GRP-006', await a!.heartbeat({ memberId }), 'Heartbeat of an unknown member').isError(
          'UNKNOWN_MEMBER_ID',
        );
      },
      async () => {
        const nobody = await invalidRequest('GRP-014', 'SyncGroup', a!.sync({}, { memberId }));
        expect('GRP-014', nobody.errorCode, 'SyncGroup of an unknown member').isError('UNKNOWN_MEMBER_ID');
      },
    );
    if (client.version('SyncGroup') >= 5) {
      await context.eachExample([{ protocolName: 'other' }, { protocolType: 'other' }], async (other) => {
        const refused = await invalidRequest('GRP-014', 'SyncGroup', a!.sync({}, other));
        expect('GRP-014', refused.errorCode, 'SyncGroup for another protocol').isError(
          'INCONSISTENT_GROUP_PROTOCOL',
        );
      });
    }
    evidence('states');

    const c = await group.member();
    await c.sendJoin();
    expect('GRP-006', await a!.heartbeatUntilError(), 'Heartbeat while a third member joins')
      .isError('REBALANCE_IN_PROGRESS')
      .orStop();
    expect('GRP-014', (await b!.sync()).errorCode, 'SyncGroup while a third member joins').isError(
      'REBALANCE_IN_PROGRESS',
    );
    evidence('states');
    await a!.sendJoin();
    await b!.sendJoin();
    for (const member of [a!, b!, c]) await member.receiveJoin();
    expect('GRP-006.1', await a!.heartbeat(), 'Heartbeat when all have joined').isError('NONE');
    evidence('states');

    const follower = [a!, b!, c].find(({ id, joined }) => joined.leader !== id);
    if (!follower)
      return unexpected('only-leaders', 'JoinGroup has reported each of three members as the leader');
    await follower.sendSync();
    await group.requireWaitingSync(follower);
    const d = await group.member();
    await d.sendJoin();
    const ended = await follower.receiveSync();
    expect('GRP-009', ended.errorCode, 'pending SyncGroup when a fourth member joins').isError(
      'REBALANCE_IN_PROGRESS',
    );
  },
});
