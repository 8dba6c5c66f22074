import { errorCodes } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { coordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { findGroup, groupApis, watchCoordinator } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import { fetchOffset, offsetApis } from '../../testkit/groups/committed-offsets.ts';
import type { Tree } from '../../wire/tree.ts';

/**
 * A request, with the highest version that has this form. If it changes something, `hasEffect` asks the
 * coordinator whether the change has happened.
 */
type Row = readonly [api: string, atMost: number, body: Tree, hasEffect?: () => Promise<boolean>];

const hasOffset =
  (client: Client, groupId: string, topic: string, offset: bigint) => async (): Promise<boolean> =>
    (await fetchOffset(client, groupId, topic)).committedOffset === offset;

/** A broker that does not know the group would answer each of these differently. */
function withMember(client: Client, member: Member, name: string): Row[] {
  const { groupId, id: memberId, generation: generationId } = member;
  const protocols = [{ name: 'range', metadata: encodeSubscription(name) }];
  const asked = [{ name, partitionIndexes: [0] }];
  const topics = [{ name, partitions: [{ partitionIndex: 0, committedOffset: 9n, committedMetadata: '' }] }];
  const commit = { groupId, memberId, generationIdOrMemberEpoch: generationId, topics };
  const ofGroups: Row = ['OffsetFetch', 10, { groups: [{ groupId, topics: null }] }];
  return [
    ['SyncGroup', 4, { groupId, memberId, generationId, assignments: [] }],
    ['Heartbeat', 4, { groupId, memberId, generationId }],
    ['DescribeGroups', 6, { groups: [groupId] }],
    ['OffsetFetch', 1, { groupId, topics: asked }],
    ['OffsetFetch', 7, { groupId, topics: asked }],
    ...(client.version('OffsetFetch') >= 8 ? [ofGroups] : []),
    ['OffsetCommit', 9, commit, hasOffset(client, groupId, name, 9n)],
    ['JoinGroup', 9, { groupId, memberId: '', sessionTimeoutMs: 60_000, protocolType: 'other', protocols }],
    ['DeleteGroups', 2, { groupsNames: [groupId] }],
    [
      'LeaveGroup',
      2,
      { groupId, memberId },
      async () =>
        (await client.call(...member.heartbeatRequest(client.version('Heartbeat')))).errorCode ===
        errorCodes.UNKNOWN_MEMBER_ID,
    ],
  ];
}

function withoutMember(client: Client, groupId: string, name: string): Row[] {
  const topics = [{ name, partitions: [{ partitionIndex: 0 }] }];
  const consumer = { groupId, memberId: 'member' };
  const joining = {
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: [name],
    topicPartitions: [],
  };
  const canLeave = async (): Promise<boolean> =>
    (await client.call('ConsumerGroupHeartbeat', { ...consumer, memberEpoch: -1 })).errorCode === NONE;
  return [
    ['OffsetDelete', 0, { groupId, topics }, hasOffset(client, groupId, name, -1n)],
    ['ConsumerGroupHeartbeat', 1, { ...consumer, ...joining }, canLeave],
    ['ConsumerGroupDescribe', 1, { groupIds: [groupId] }],
  ];
}

/** The state of the group or its offset, if the response has one. */
function resultIn(response: Tree): unknown {
  const group = asList(response.groups)[0] ?? response;
  return group.groupState ?? onlyPartition(group.topics)?.committedOffset ?? null;
}

/**
 * The other broker is chosen for each request, because the group may move. A move during the request may
 * explain a difference.
 */
async function expectRedirectedOrForwarded(
  { client, cluster, expect, recentExchanges }: CaseContext,
  groupId: string,
  [api, atMost, body, hasEffect]: Row,
): Promise<void> {
  if ((client.versions(api)?.min ?? atMost + 1) > atMost) return;
  const version = client.version(api, atMost);
  const what = `${api} v${version} at another broker`;
  const hadEffect = await hasEffect?.();
  const requireSameCoordinator = await watchCoordinator(client, groupId);
  const coordinator = await client.coordinatorOf('group', groupId);
  const other = await client.connect(cluster.nodes.find((node) => node !== coordinator)!);
  const response = await other.request(api, version, body);
  await other.close();
  const errorCode = firstErrorIn(response);
  if (hasEffect && !hadEffect) {
    const label = `whether the coordinator has carried out the ${errorCode === NONE ? 'accepted' : 'refused'} ${what}`;
    // A coordinator that has just taken over may not have loaded the change yet.
    const isDone = await client.within(errorCode === NONE ? thresholds.settleMs : 0, hasEffect, Boolean);
    if (isDone !== (errorCode === NONE)) await requireSameCoordinator();
    expect('GRP-002', isDone, label, { api }).equals(errorCode === NONE);
  }
  if (coordinatorErrors.has(errorCode) || (hasEffect && errorCode === NONE)) return;
  const after = recentExchanges();
  const atCoordinator = await client.request(api, version, body);
  const label = `error code and result of ${what}, which does not redirect it`;
  const found = [errorCode, resultIn(response)];
  const expected = [firstErrorIn(atCoordinator), resultIn(atCoordinator)];
  if (found.some((value, index) => value !== expected[index])) await requireSameCoordinator();
  expect('GRP-002', found, label, { compares: ['error', 'other'], after }).equals(expected);
}

export default defineCase({
  id: 'groups/other-broker',
  why: 'A request to another broker must be redirected or forwarded, and not get a response that the group or offset is missing.',
  checks: ['GRP-002'],
  nodes: 3,
  apis: { ...groupApis, ...offsetApis },

  async run(context) {
    // Send each request of a group to a broker that is not its coordinator. That broker must redirect the
    // client, or forward the request and return what the coordinator would.
    const { client, cluster, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const group = await findGroup(context);
    const [member] = (await group.stable({ sessionTimeoutMs: 60_000 })) as [Member];
    await member.storeOffset(topic, 5n);
    const coordinator = await client.coordinatorOf('group', group.id);
    const other = await client.connect(cluster.nodes.find((node) => node !== coordinator)!);
    const find = await other.call('FindCoordinator', client.version('FindCoordinator', 3), { key: group.id });
    if (find.nodeId !== coordinator) untestable('the brokers name different coordinators');

    await context.eachRequiredExample(withMember(client, member, topic), async (row) => {
      await expectRedirectedOrForwarded(context, group.id, row);
    });
    if (!client.versions('LeaveGroup')) return;
    await member.leave(); // It has left already if the other broker has forwarded its LeaveGroup.
    await context.eachRequiredExample(withoutMember(client, group.id, topic), async (row) => {
      await expectRedirectedOrForwarded(context, group.id, row);
    });
  },
});
