import { type CaseContext, defineCase } from '../../case.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { findGroup, type Group, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription, type MemberOptions } from '../../testkit/groups/classic-requests.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { describeConsumers } from './described.ts';

const nobody = 'ktck-nobody';

interface MixedGroup {
  readonly topic: string;
  readonly group: Group;
  readonly modern: Consumer;
  /** The static member with the classic protocol. */
  readonly old: Member;
  readonly options: MemberOptions;
}

/** Prepares a stable group with one member of each protocol. */
async function mixedGroup(context: CaseContext): Promise<MixedGroup> {
  const { client, expect } = context;
  const [topic, modern] = (await openConsumersOnTopic(context, 1, 2)) as [string, Consumer];
  await untilAssigned(context, [modern], 2);
  const group = await findGroup(context);
  const options = { instanceId: 'old', protocols: [{ name: 'range', metadata: encodeSubscription(topic) }] };
  const old = await group.member(options);
  const follow = async (member: Member): Promise<unknown> => {
    await modern.beat();
    if (member.id !== '' && (await member.heartbeat()) === 0)
      return (await describeConsumers(client, group.id)).groupState;
    await member.tryRebalance();
    return undefined;
  };
  const state = await client.eventually(
    async () => await follow(old),
    (found) => found === 'Stable',
  );
  expect('CGP-027', state, 'state of the group with both members', 'cluster-state').equals('Stable').orStop();
  return { topic, group, modern, old, options };
}

/** Lists the requests of the classic protocol that the group must refuse. */
async function refusalsIn(
  { client, topicName }: CaseContext,
  { topic, group, modern, old, options }: MixedGroup,
): Promise<Refusal[]> {
  const joinWith = async (other: MemberOptions, memberId = ''): Promise<unknown> =>
    (await Object.assign(await group.member(other), { id: memberId }).join()).errorCode;
  const refusal = (what: string, error: string, send: Refusal['send']): Refusal => ({
    id: 'CGP-027',
    what,
    error,
    send,
  });
  const unassigned = topicName('unassigned');
  await client.createTopic(unassigned);
  const dynamic = { groupInstanceId: null };
  const inconsistent = 'INCONSISTENT_GROUP_PROTOCOL';
  const otherProtocol = [{ name: 'other', metadata: encodeSubscription(topic) }];
  return [
    refusal(
      'OffsetCommit with an older generation for a partition of no member',
      'ILLEGAL_GENERATION',
      async () => {
        const former = Object.assign(await group.member(options), {
          id: old.id,
          generation: old.generation - 1,
        });
        return await former.commit(unassigned, 1n);
      },
    ),
    refusal(
      'JoinGroup with another protocol type',
      inconsistent,
      async () => await joinWith({ protocolType: 'connect', instanceId: 'new' }),
    ),
    refusal(
      'JoinGroup with another protocol',
      inconsistent,
      async () => await joinWith({ protocols: otherProtocol, instanceId: 'new' }),
    ),
    refusal('JoinGroup with another protocol and no member id', inconsistent, async () => {
      const body = {
        groupId: group.id,
        memberId: '',
        protocolType: 'consumer',
        protocols: otherProtocol,
        sessionTimeoutMs: 60_000,
        rebalanceTimeoutMs: 60_000,
      };
      return (await old.connection.call('JoinGroup', body)).errorCode;
    }),
    refusal(
      'JoinGroup with an unknown member id and instance id',
      'UNKNOWN_MEMBER_ID',
      async () => await joinWith({ ...options, instanceId: 'new' }, nobody),
    ),
    refusal(
      'JoinGroup with the instance id of another member',
      'FENCED_INSTANCE_ID',
      async () => await joinWith(options, nobody),
    ),
    refusal(
      'Heartbeat of an unknown member',
      'UNKNOWN_MEMBER_ID',
      async () => await old.heartbeat({ ...dynamic, memberId: nobody }),
    ),
    refusal(
      'Heartbeat of the member with the consumer protocol',
      'UNKNOWN_MEMBER_ID',
      async () => await old.heartbeat({ ...dynamic, memberId: modern.id }),
    ),
    refusal(
      'Heartbeat for the next generation',
      'ILLEGAL_GENERATION',
      async () => await old.heartbeat({ generationId: old.generation + 1 }),
    ),
    refusal(
      'SyncGroup for the next generation',
      'ILLEGAL_GENERATION',
      async () => (await old.sync({}, { generationId: old.generation + 1 })).errorCode,
    ),
    refusal(
      'SyncGroup with another protocol',
      inconsistent,
      async () => (await old.sync({}, { protocolName: 'other' })).errorCode,
    ),
    refusal(
      'SyncGroup with another protocol type',
      inconsistent,
      async () => (await old.sync({}, { protocolType: 'connect' })).errorCode,
    ),
    refusal(
      'LeaveGroup of an unknown member',
      'UNKNOWN_MEMBER_ID',
      async () => await Object.assign(await group.member(), { id: nobody }).leave(),
    ),
  ];
}

export default defineCase({
  id: 'consumer-groups/classic-member',
  why: 'During an upgrade, consumers with the classic protocol rely on getting the same errors as before.',
  checks: ['CGP-027'],
  apis: {
    ...groupApis,
    ...consumerApis,
    JoinGroup: 5,
    SyncGroup: 5,
    LeaveGroup: 3,
    ConsumerGroupDescribe: 0,
  },
  since: consumerProtocolRelease,

  async run(context) {
    // A group has one member of each protocol. Invalid requests of the classic protocol get the errors of a
    // classic group, and change nothing. Then the static classic member restarts, and leaves.
    const { expect } = context;
    const { topic, group, modern, old, options } = await expectRefusals(context, async (named) => {
      const mixed = await mixedGroup(named);
      const read = async (): Promise<unknown> => await describeConsumers(named.client, mixed.group.id);
      return { ...mixed, refusals: await refusalsIn(named, mixed), read };
    });

    const again = await group.member(options);
    const { errorCode, generationId } = await again.join();
    expect(
      'CGP-027',
      [errorCode, generationId],
      'error code and generation after a restart of the static member',
      ['error', 'cluster-state'],
    ).equals([0, old.generation]);
    expect('CGP-027', await old.heartbeat(), 'Heartbeat of its former process').isError('FENCED_INSTANCE_ID');
    expect('CGP-027', await again.leave(), 'error code of LeaveGroup').isError('NONE');
    await heartbeatUntilStable(context, [modern], 2);
    expect('CGP-027', modern.has(), 'partitions of the other member after it').equals(
      namesOfPartitions(topic, 2),
    );
  },
});
