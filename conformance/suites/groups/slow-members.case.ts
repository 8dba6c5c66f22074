import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { findGroup, type Group, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';

const times = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 4_000 };

/** Expects the removal of a member that does not join again, and then of a leader that sends no SyncGroup. */
async function removeSlowMemberAndLeader(
  { client, expect, evidence }: CaseContext,
  group: Group,
  a: Member,
  slow: Member,
): Promise<void> {
  const { generation } = a;
  const c = await group.member(times);
  await c.sendJoin();
  await a.heartbeatUntilError();
  await a.sendJoin();
  for (const member of [a, c]) {
    const { errorCode, generationId } = await member.receiveJoin();
    expect('GRP-010.2', errorCode, 'JoinGroup while another member does not join').isError('NONE').orStop();
    expect('GRP-010.2', generationId, 'its generation', 'cluster-state').equals(generation + 1);
  }
  const left =
    (a.joined.members as readonly unknown[]).length + (c.joined.members as readonly unknown[]).length;
  expect('GRP-010.2', left, 'members returned to the leader', 'cluster-state').equals(2);
  expect('GRP-010.1', await slow.heartbeat(), 'Heartbeat of the slow one').isError('UNKNOWN_MEMBER_ID');
  evidence('removed');

  // The leader of this generation never sends SyncGroup; the other one waits.
  const [leader, waiting] = a.joined.leader === a.id ? [a, c] : [c, a];
  await waiting.sendSync();
  await client.sleep(1_000);
  const code = await client.eventually(
    async () => await leader.heartbeat(),
    (found) => found !== NONE,
    { timeoutMs: 14_000, intervalMs: 1_000 },
  );
  expect('GRP-011', code, 'Heartbeat of a leader without SyncGroup').isError('UNKNOWN_MEMBER_ID');
  const { errorCode } = await waiting.receiveSync();
  expect('GRP-011', errorCode, 'SyncGroup that waited for it').isError('REBALANCE_IN_PROGRESS');
  const next = await waiting.join();
  expect('GRP-011', [next.errorCode, next.leader], 'next generation', ['error', 'cluster-state']).equals([
    0,
    waiting.id,
  ]);
  evidence('removed');
}

/** Expects the removal of a follower that sends no SyncGroup, although its leader does. */
async function removeSlowFollower(context: CaseContext): Promise<void> {
  const { client, expect } = context;
  const group = await findGroup(context, 'follower');
  const pair = [await group.member(times), await group.member(times)];
  await group.gather(pair);
  const assigning = pair.find(({ id, joined }) => joined.leader === id) ?? pair[0]!;
  const follower = pair.find((member) => member !== assigning)!;
  mustSucceed('SyncGroup', (await assigning.sync()).errorCode);
  const ended = await client.eventually(
    async () => await follower.heartbeat(),
    (found) => found !== 0,
  );
  expect('GRP-011', ended, 'Heartbeat of a follower without SyncGroup').isError('UNKNOWN_MEMBER_ID');
  // The leader is removed too if it has not joined again in time.
  expect('GRP-011', await assigning.heartbeat(), 'Heartbeat of the leader after it').isOneOfErrors([
    'REBALANCE_IN_PROGRESS',
    'UNKNOWN_MEMBER_ID',
  ]);
}

export default defineCase({
  id: 'groups/slow-members',
  why: 'One consumer that hangs must not stop all others.',
  checks: ['GRP-010', 'GRP-011'],
  apis: { ...groupApis, JoinGroup: 1 }, // Version 0 has no rebalance timeout.
  minEvidence: { removed: 2 },

  async run(context) {
    const group = await findGroup(context);
    const [a, slow] = await group.stable(times, times);
    await independently(
      context,
      () => removeSlowMemberAndLeader(context, group, a!, slow!),
      () => removeSlowFollower(context),
    );
  },
});
