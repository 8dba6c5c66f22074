import { type CaseContext, defineCase } from '../../case.ts';
import { expectRefusals, firstErrorIn, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText, type Member } from '../../testkit/groups/classic-member.ts';
import type { MemberOptions } from '../../testkit/groups/classic-requests.ts';

const rebalanceTimeoutMs = 10_000;
const instance = (index: number): MemberOptions => ({ instanceId: `i${index}`, rebalanceTimeoutMs });

/** Lists the requests of a process that has been replaced. */
function requestsOfFormer({ client }: CaseContext, former: Member, topic: string): Refusal[] {
  const requests: Record<string, Refusal['send']> = {
    Heartbeat: async () => await former.heartbeat(),
    SyncGroup: async () => (await former.sync()).errorCode,
    JoinGroup: async () => (await former.join()).errorCode,
  };
  if ((client.versions('OffsetCommit')?.max ?? 0) >= 7)
    requests.OffsetCommit = async () => await former.commit(topic, 1n);
  const version = client.version('LeaveGroup');
  if (version >= 3)
    requests.LeaveGroup = async () =>
      firstErrorIn(await client.call(...former.leaveRequest(version, { byInstanceId: true })));

  return Object.entries(requests).map(([api, send]) => ({
    id: 'GRP-012',
    what: `${api} of the former process`,
    error: 'FENCED_INSTANCE_ID',
    send,
  }));
}

/** Prepares a stable group with a dynamic member and two static ones, which then restart. */
async function restartedMembers(context: CaseContext, topic: string) {
  const { expect, evidence, axis } = context;
  const group = await findGroup(context);
  const members = await group.stable(instance(0), instance(1), { rebalanceTimeoutMs });
  const replaced = members.slice(0, 2);
  for (const [index, former] of replaced.entries()) {
    const again = await group.member({ ...instance(index), joinVersion: Number(axis.version) });
    const { errorCode, generationId } = await again.join();
    const what = `JoinGroup of i${index} after its restart`;
    expect('GRP-013.1', [errorCode, generationId], what, ['error', 'cluster-state'])
      .equals([0, former.generation])
      .orStop();
    const { assignment } = await again.sync();
    expect('GRP-013.1', decodeText(assignment), `assignment of i${index}`).equals(`m${index}`);
    expect('GRP-013.2', await members[2]!.heartbeat(), 'Heartbeat of another member').isError('NONE');
    members[index] = again;
    evidence('restarts');
  }
  return { group, members, refusals: replaced.flatMap((former) => requestsOfFormer(context, former, topic)) };
}

export default defineCase({
  id: 'groups/static-members',
  why: 'A consumer with an instance id can restart without a rebalance, and its former process must be fenced.',
  checks: ['GRP-012', 'GRP-013'],
  apis: { ...groupApis, JoinGroup: 5, SyncGroup: 3, Heartbeat: 3 },
  axes: { version: { api: 'JoinGroup', from: 5 } },
  minEvidence: { restarts: 2 },

  async run(context) {
    // Two static members restart, and must keep their generation and assignment. Every request of their
    // former processes must get FENCED_INSTANCE_ID, even a JoinGroup that is already waiting.
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const joinVersion = Number(axis.version);
    const { group, members } = await expectRefusals(context, (named) => restartedMembers(named, topic));
    expect('GRP-013.2', await members[2]!.heartbeat(), 'Heartbeat of another member').isError('NONE');

    // Its timeout keeps the rebalance open on a slow broker.
    const newcomer = await group.member({ rebalanceTimeoutMs: 60_000 });
    await newcomer.sendJoin();
    await members[0]!.heartbeatUntilError();
    await members[0]!.sendJoin();
    await group.requireWaiting(members[0]!, 'JoinGroup');
    const successor = await group.member({ ...instance(0), joinVersion });
    await successor.sendJoin();
    const { errorCode } = await members[0]!.receiveJoin();
    expect('GRP-012', errorCode, 'JoinGroup that waits when i0 starts again').isError('FENCED_INSTANCE_ID');
  },
});
