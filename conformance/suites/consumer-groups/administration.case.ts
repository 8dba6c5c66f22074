import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import type { Tree } from '../../wire/tree.ts';

const describe = async (client: Client, groupId: string): Promise<Tree> => {
  const answer = await client.call('ConsumerGroupDescribe', 0, { groupIds: [groupId] });
  return answer.groups[0]!;
};

/** Partitions as the description of a member has them. */
const namesIn = (assignment: unknown): string[] =>
  ((assignment as Tree).topicPartitions as readonly Tree[])
    .flatMap(({ topicName, partitions }) =>
      (partitions as readonly number[]).map((partition) => `${topicName}-${partition}`),
    )
    .sort();

export default defineCase({
  id: 'consumer-groups/administration',
  why: 'Tools show which member reads which partition.',
  checks: ['CGP-013'],
  apis: {
    ...consumerApis,
    ConsumerGroupDescribe: 0,
    JoinGroup: 0,
    SyncGroup: 0,
    ListGroups: 5,
    DeleteGroups: 0,
  },
  since: consumerProtocolRelease,

  async run(context) {
    // Two members share three partitions. ConsumerGroupDescribe shows their epochs, subscriptions and
    // partitions. It does not find a classic group, and ListGroups tells the two types apart.
    const { client, expect } = context;
    const [topic, a, b] = await openConsumersOnTopic(context, 2, 3);
    await untilAssigned(context, [a!, b!], 3);
    // A coordinator may raise the epoch of the group at any time, for example for the topic of another test.
    const { errorCode, groupState, members } = await client.eventually(
      async () => {
        for (const member of [a!, b!]) await member.beat();
        return await describe(client, a!.groupId);
      },
      ({ groupEpoch }) => Number(groupEpoch) <= Math.min(a!.epoch, b!.epoch),
    );
    expect('CGP-013.1', [errorCode, groupState], 'error code and state', ['error', 'cluster-state']).equals([
      0,
      'Stable',
    ]);
    const shown = (members as readonly Tree[]).map((member) => ({
      id: member.memberId,
      epoch: member.memberEpoch,
      topics: member.subscribedTopicNames,
      has: namesIn(member.assignment),
      target: namesIn(member.targetAssignment),
    }));
    const wanted = [a!, b!].map((member) => ({
      id: member.id,
      epoch: member.epoch,
      topics: [topic],
      has: member.has(),
      target: member.has(),
    }));
    const byId = (one: { id: unknown }, other: { id: unknown }): number =>
      String(one.id) < String(other.id) ? -1 : 1;
    expect('CGP-013.1', shown.sort(byId), 'members', 'cluster-state').equals(wanted.sort(byId));

    if (
      client.version('ConsumerGroupHeartbeat') >= 1 &&
      (await a!.beat({ subscribedTopicRegex: 'none-.*' })).errorCode === 0
    ) {
      const rows = (await describe(client, a!.groupId)).members as readonly Tree[];
      const expression = rows.find(({ memberId }) => memberId === a!.id)?.subscribedTopicRegex;
      expect('CGP-013.1', expression, 'regular expression of a member').equals('none-.*');
    }

    const classic = await findGroup(context, 'classic');
    await classic.stable({});
    await context.eachExample(
      [
        ['an unknown group', `${a!.groupId}-unknown`],
        ['a group with the classic protocol', classic.id],
      ] as const,
      async ([what, groupId]) => {
        expect('CGP-013', (await describe(client, groupId)).errorCode, `error code for ${what}`).isError(
          'GROUP_ID_NOT_FOUND',
        );
      },
    );
    const listed = await client.call('ListGroups', 5, {
      statesFilter: [],
      typesFilter: ['consumer'],
    });
    const ids = listed.groups.map(({ groupId }) => groupId);
    const found = [a!.groupId, classic.id].map((id) => ids.includes(id));
    expect('CGP-013.3', found, 'both groups in the list of type consumer', 'cluster-state').equals([
      true,
      false,
    ]);
  },
});
