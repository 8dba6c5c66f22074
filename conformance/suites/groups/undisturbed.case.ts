import { type CaseContext, defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import { beyondSessionMs, heartbeatFor, shortSessionMs } from '../../testkit/groups/heartbeats.ts';

const short = { sessionTimeoutMs: shortSessionMs, rebalanceTimeoutMs: shortSessionMs };
const staying = { rebalanceTimeoutMs: shortSessionMs };

/**
 * Each history starts a session or rebalance timer that the coordinator must cancel. It returns the only
 * member that is left.
 */
const histories: Readonly<
  Record<string, (context: CaseContext, name: string) => Promise<Member | undefined>>
> = {
  async 'another member has left'(context, name) {
    const [member, leaving] = await (await findGroup(context, name)).stable(staying, short);
    await leaving!.mustLeave();
    await member!.mustJoin();
    await member!.mustSync();
    return member;
  },

  async 'a static member was replaced'(context, name) {
    if (context.client.version('JoinGroup') < 5) return undefined;
    const group = await findGroup(context, name);
    await group.stable({ ...short, instanceId: 'one' });
    const member = await group.member({ ...staying, instanceId: 'one' });
    await member.mustJoin();
    await member.mustSync();
    await member.heartbeat(); // Until then Apache Kafka counts with the former session timeout.
    return member;
  },

  async 'a client has not used its member id'(context, name) {
    if (context.client.version('JoinGroup') < 4) return undefined;
    const group = await findGroup(context, name);
    const [member] = await group.stable(staying);
    await (await group.member(short)).takeId();
    return member;
  },

  async 'a rebalance began before SyncGroup'(context, name) {
    const member = await (await findGroup(context, name)).member(staying);
    await member.mustJoin();
    member.options = { ...staying, protocols: [{ name: 'range', metadata: new Uint8Array(0) }] };
    await member.mustJoin();
    await member.mustSync();
    return member;
  },
};

export default defineCase({
  id: 'groups/undisturbed',
  why: 'A stale timer stops all consumers of a group, long after the event that started it.',
  checks: ['GRP-029'],
  apis: { ...groupApis, JoinGroup: 1 },

  async run(context) {
    // After each history, send heartbeats until the short timers would have expired. None may get an error.
    const members = new Map<string, Member>();
    for (const [index, [what, history]] of Object.entries(histories).entries()) {
      const member = await history(context, `group-${index}`);
      if (member !== undefined) members.set(what, member);
    }
    const codes = await heartbeatFor(context, beyondSessionMs, [...members.values()]);
    for (const [index, what] of [...members.keys()].entries())
      context
        .expect('GRP-029.2', codes[index], `error codes of Heartbeat after ${what}`, 'error')
        .equals([0]);
  },
});
