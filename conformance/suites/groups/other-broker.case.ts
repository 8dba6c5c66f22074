import { defineCase } from '../../case.ts';
import { elsewhere } from '../../testkit/cluster/coordinator.ts';
import { expectNoEffect, firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { findGroup, groupApis, subscription } from '../../testkit/groups/classic-member.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import type { Tree } from '../../wire/tree.ts';

/** Each API, the highest version that has this form, and a request about the group. */
function requestsAbout(groupId: string, name: string): (readonly [string, number, Tree])[] {
  const member = { groupId, memberId: 'member', generationId: 1 };
  const protocols = [{ name: 'range', metadata: subscription(name) }];
  const asked = [{ name, partitionIndexes: [0] }];
  const committed = [
    { name, partitions: [{ partitionIndex: 0, committedOffset: 9n, committedMetadata: '' }] },
  ];
  const newcomer = { groupId, memberId: '' };
  const joining = {
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: [name],
    topicPartitions: [],
  };
  return [
    ['JoinGroup', 9, { ...newcomer, sessionTimeoutMs: 60_000, protocolType: 'consumer', protocols }],
    ['SyncGroup', 4, { ...member, assignments: [] }],
    ['Heartbeat', 4, member],
    ['LeaveGroup', 2, { groupId, memberId: 'member' }],
    ['DescribeGroups', 6, { groups: [groupId] }],
    ['DeleteGroups', 2, { groupsNames: [groupId] }],
    ['OffsetCommit', 9, { ...newcomer, generationIdOrMemberEpoch: -1, topics: committed }],
    ['OffsetFetch', 1, { groupId, topics: asked }],
    ['OffsetFetch', 7, { groupId, topics: asked }],
    ['OffsetDelete', 0, { groupId, topics: [{ name, partitions: [{ partitionIndex: 0 }] }] }],
    ['ConsumerGroupHeartbeat', 1, { groupId, memberId: 'member', ...joining }],
    ['ConsumerGroupDescribe', 1, { groupIds: [groupId] }],
  ];
}

/** A broker that has the consumer protocol switched off may still advertise its APIs. */
const alsoPermitted: Readonly<Record<string, readonly string[]>> = {
  Heartbeat: ['NONE'],
  ConsumerGroupHeartbeat: ['UNSUPPORTED_VERSION'],
  ConsumerGroupDescribe: ['UNSUPPORTED_VERSION'],
};

export default defineCase({
  id: 'groups/other-broker',
  why: 'A request to the wrong broker must get a coordinator error, not a response that the group or offset is missing.',
  checks: ['GRP-002'],
  nodes: 3,
  apis: { ...groupApis, ...offsetApis },

  async run(context) {
    const { client, cluster, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const { id } = await findGroup(context);
    await storeOffsets(client, id, [{ topic, offset: 5n }]);
    const coordinator = await client.coordinatorOf('group', id);
    const other = await client.connect(cluster.nodes.find((node) => node !== coordinator)!);
    const find = await other.call('FindCoordinator', client.version('FindCoordinator', 3), { key: id });
    if (find.nodeId !== coordinator) untestable('the brokers name different coordinators');

    const requests = requestsAbout(id, topic);
    const groups = [{ groupId: id, topics: null }];
    if (client.version('OffsetFetch') >= 8) requests.push(['OffsetFetch', 10, { groups }]);
    const refusals = requests
      .filter(([api, atMost]) => (client.versions(api)?.min ?? atMost + 1) <= atMost)
      .map(([api, atMost, body]) => ({
        id: 'GRP-002' as const,
        what: `${api} v${client.version(api, atMost)} at another broker`,
        error: [...elsewhere, ...(alsoPermitted[api] ?? [])],
        send: async () => firstErrorIn(await other.request(api, client.version(api, atMost), body)),
      }));
    await expectNoEffect(
      context,
      async () => (await fetchOffset(client, id, topic)).committedOffset,
      refusals,
    );
  },
});
