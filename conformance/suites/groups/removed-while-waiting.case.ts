/**
 * A static member is replaced while its SyncGroup waits, and its replacement is removed while its JoinGroup
 * waits. The coordinator must answer both waiting requests with an error.
 */
import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';

/** Long enough for a request to arrive before one on another connection. */
const arrivalMs = 500;

export default defineCase({
  id: 'groups/removed-while-waiting',
  why: 'A client that never gets a response waits for its whole request timeout.',
  checks: ['GRP-012', 'GRP-037'],
  apis: { ...groupApis, JoinGroup: 5, SyncGroup: 3, Heartbeat: 3, LeaveGroup: 3, DescribeGroups: 0 },

  async run(context) {
    const { client, expect, untestable } = context;
    const group = await findGroup(context);
    const pair = [
      await group.member({ instanceId: 'first' }),
      await group.member({ instanceId: 'second' }),
    ] as const;
    await group.gather(pair);
    const [leader, former, instanceId] =
      pair[0].joined.leader === pair[0].id ? [pair[0], pair[1], 'second'] : [pair[1], pair[0], 'first'];

    // The SyncGroup of the other member waits for that of the leader. Then a new client takes its instance
    // id.
    await former.sendSync();
    if ((await former.poll(arrivalMs)) !== undefined) untestable('SyncGroup does not wait for the leader');
    const next = await group.member({ instanceId });
    await next.sendJoin();
    // The join also starts a rebalance (GRP-009).
    const synced = await former.receiveSync();
    expect('GRP-012', synced.errorCode, 'error code of the SyncGroup that waited').isOneOfErrors([
      'FENCED_INSTANCE_ID',
      'REBALANCE_IN_PROGRESS',
    ]);

    // The JoinGroup of the new client waits for that of the leader. Then an administrator removes the client.
    const reached = await client.eventually(
      async () => (await group.describe()).groupState,
      (state) => state === 'PreparingRebalance',
    );
    if (reached !== 'PreparingRebalance') untestable('the JoinGroup of the new client does not wait');
    const members = [{ memberId: '', groupInstanceId: instanceId }];
    await client.call('LeaveGroup', { groupId: group.id, members });
    const joined = await next.receiveJoin();
    expect('GRP-037', joined.errorCode, 'error code of the JoinGroup that waited').isError(
      'UNKNOWN_MEMBER_ID',
    );
    expect('GRP-037', (await leader.join()).members, 'members of the next generation', 'cluster-state').holds(
      (members: readonly unknown[]) => members.length === 1,
      'only the leader is left',
    );
  },
});
