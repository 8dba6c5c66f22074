/**
 * Groups, committed offsets and members for the cases that create hundreds of each. `add` creates the one
 * with a given number, and `served` returns the numbers that the cluster still serves.
 */
import {
  GROUP_MAX_SIZE_REACHED,
  MEMBER_ID_REQUIRED,
  NONE,
  REBALANCE_IN_PROGRESS,
  UNKNOWN_MEMBER_ID,
} from '../../../../spec/protocol/generated/error-codes.ts';
import { unexpected } from '../../../driver/endings.ts';
import { ClassicRequests } from '../../../testkit/groups/classic-requests.ts';
import { topicsToCommit } from '../../../testkit/groups/commits.ts';
import { askingEach, type OpenResources } from './resources.ts';
import type { Sender } from './sender.ts';
import { createdPartition, newPartition, numberedPartition, type Place } from './topics.ts';

/** The errors after which a member sends JoinGroup again. */
const rejoinErrors: ReadonlySet<unknown> = new Set([
  MEMBER_ID_REQUIRED,
  UNKNOWN_MEMBER_ID,
  REBALANCE_IN_PROGRESS,
]);

async function commit(sender: Sender, groupId: string, place: Place, offset: number): Promise<void> {
  const topics = topicsToCommit(place.topic, place.partition, BigInt(offset));
  await sender.call('OffsetCommit', 8, { groupId, topics });
}

/** Sends one OffsetFetch, and returns the committed offset of each partition. */
async function committed(sender: Sender, groupId: string, places: readonly Place[]): Promise<number[]> {
  const asked = [...Map.groupBy(places, ({ topic }) => topic)].map(([name, own]) => ({
    name,
    partitionIndexes: own.map(({ partition }) => partition),
  }));
  const { topics = [] } = await sender.call('OffsetFetch', 7, { groupId, topics: asked });

  return places.map(({ topic, partition }) => {
    const rows = topics.find(({ name }) => name === topic)?.partitions ?? [];
    return Number(rows.find(({ partitionIndex }) => partitionIndex === partition)?.committedOffset ?? -1);
  });
}

/** Each group commits its own number as its offset. */
export const groups: OpenResources = async (sender) => {
  const place = await newPartition(sender, 'groups');
  const idOf = (number: number): string => `${place.topic}-${number}`;
  return {
    add: (number) => commit(sender, idOf(number), place, number),
    served: askingEach(async (number) => (await committed(sender, idOf(number), [place]))[0] === number),
  };
};

/** One group commits an offset for many partitions: the number of each. */
export const offsets: OpenResources = async (sender) => {
  const groupId = sender.context.topicName('offsets');
  return {
    add: async (number) => await commit(sender, groupId, await createdPartition(sender, number), number),
    async served(numbers) {
      const places = numbers.map((number) => numberedPartition(sender, number));
      const found = await committed(sender, groupId, places);
      return numbers.filter((number, at) => found[at] === number);
    },
  };
};

/** Sends JoinGroup and then SyncGroup, and returns `undefined` if the member has to join again. */
async function tryToJoin(sender: Sender, member: ClassicRequests): Promise<true | undefined> {
  const { client } = sender.context;
  const options = { handled: rejoinErrors };
  const joined = await sender.send(member.joinRequest(client.version('JoinGroup')), options);
  member.id = joined.errorCode === UNKNOWN_MEMBER_ID ? '' : joined.memberId;
  member.generation = joined.generationId;
  if (joined.errorCode !== NONE) return undefined;

  const request = member.syncRequest(client.version('SyncGroup'), joined.protocolName);
  return (await sender.send(request, options)).errorCode === NONE || undefined;
}

/** Each group has one member with the classic protocol, and is served if ListGroups returns it. */
export const activeGroups: OpenResources = async (sender) => {
  const { cluster, topicName } = sender.context;
  const idOf = (number: number): string => `${topicName('active')}-${number}`;

  return {
    async add(number) {
      const member = new ClassicRequests(idOf(number));
      const hasJoined = await sender.repeat(() => tryToJoin(sender, member));
      if (!hasJoined) unexpected('timed-out', 'the only member of a new group was always told to join again');
    },
    async served(numbers) {
      const listed = new Set<string>();
      for (const node of cluster.nodes)
        for (const { groupId } of (await sender.call('ListGroups', 4, {}, { node })).groups)
          listed.add(groupId);
      return numbers.filter((number) => listed.has(idOf(number)));
    },
  };
};

/** The members of one group with the consumer protocol. */
export const members: OpenResources = async (sender) => {
  const { topic } = await newPartition(sender, 'members');
  const groupId = topic;
  const idOf = (number: number): string => `member-${number}`;
  const joining = {
    groupId,
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: [topic],
    topicPartitions: [],
  };

  return {
    async add(number) {
      const body = { ...joining, memberId: idOf(number) };
      const handled = new Set([GROUP_MAX_SIZE_REACHED]);
      const { errorCode } = await sender.call('ConsumerGroupHeartbeat', 1, body, { handled });
      if (errorCode !== NONE) sender.context.untestable('the subject limits the size of a group');
    },
    async served(numbers) {
      const response = await sender.call('ConsumerGroupDescribe', 1, { groupIds: [groupId] });
      const described = new Set(response.groups[0]?.members.map(({ memberId }) => memberId));
      return numbers.filter((number) => described.has(idOf(number)));
    },
  };
};
