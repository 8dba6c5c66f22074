/**
 * Commits and fetches offsets of groups without members.
 *
 * Units   offsets are bigint.
 */

import {
  GROUP_ID_NOT_FOUND,
  NONE,
  UNKNOWN_MEMBER_ID,
  UNSTABLE_OFFSET_COMMIT,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { Client } from '../../driver/client/client.ts';
import type { RequestOf, ResponseOf } from '../../wire/messages.ts';
import { Group } from './classic-group.ts';
import { untilCommitted } from './classic-member.ts';
import { requireStableIn } from './commits.ts';

export const offsetApis = { FindCoordinator: 0, OffsetCommit: 2, OffsetFetch: 1 };

/** The last version in which OffsetFetch asks for one group. */
const lastWithOneGroup = 7;

export interface Offset {
  readonly topic: string;
  /** Replaces the id of the topic from version 10 on. */
  readonly topicId?: string;
  readonly partition?: number;
  readonly offset: bigint;
  readonly metadata?: string;
  readonly leaderEpoch?: number;
}

/**
 * Sends OffsetCommit, and returns the error codes in the order of the offsets. `changes` replace fields of
 * the request.
 */
export async function commitOffsets(
  client: Client,
  groupId: string,
  offsets: readonly Offset[],
  version = client.version('OffsetCommit', 9),
  changes: RequestOf<'OffsetCommit'> = {},
): Promise<(number | undefined)[]> {
  const topics = [];
  const keys = new Map<string, string>();
  for (const topic of new Set(offsets.map((each) => each.topic))) {
    const own = offsets.filter((each) => each.topic === topic);
    const key = version >= 10 ? (own[0]!.topicId ?? (await client.topicId(topic))) : topic;
    keys.set(topic, key);
    const partitions = own.map((each) => entry(each, version));
    topics.push({ ...(version >= 10 ? { topicId: key } : { name: key }), partitions });
  }
  const body = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics, ...changes };
  const answers = (await client.call('OffsetCommit', version, body)).topics;
  const codes = new Map<string, number>();
  for (const { name, topicId, partitions } of answers) {
    for (const { partitionIndex, errorCode } of partitions)
      codes.set(`${partitionIndex} ${version >= 10 ? topicId : name}`, errorCode);
  }
  return offsets.map(({ topic, partition = 0 }) => codes.get(`${partition} ${keys.get(topic)}`));
}

/**
 * Commits like `commitOffsets`. If the broker takes commits only from members, which GOF-006 reports, a
 * member joins, commits and leaves.
 */
export async function commitOrJoin(
  ...[client, groupId, offsets, version, changes]: Parameters<typeof commitOffsets>
): Promise<(number | undefined)[]> {
  const codes = await commitOffsets(client, groupId, offsets, version, changes);
  if (!codes.includes(UNKNOWN_MEMBER_ID) || !client.versions('JoinGroup')) return codes;
  const [member] = await new Group(client, groupId, await client.coordinatorOf('group', groupId)).stable({});
  const membership = { memberId: member!.id, generationIdOrMemberEpoch: member!.generation };
  const asMember = await commitOffsets(client, groupId, offsets, version, { ...changes, ...membership });
  await member!.leave();
  return asMember;
}

/** Commits offsets that the case needs, and repeats that until they are accepted. */
export const storeOffsets = async (...asked: Parameters<typeof commitOffsets>): Promise<void> =>
  await untilCommitted(asked[0], async () => await commitOrJoin(...asked));

/** Builds one partition of an OffsetCommit request. */
function entry({ partition = 0, offset, metadata = '', leaderEpoch = -1 }: Offset, version: number) {
  const epoch = version >= 6 ? { committedLeaderEpoch: leaderEpoch } : {};
  return { partitionIndex: partition, committedOffset: offset, committedMetadata: metadata, ...epoch };
}

type FetchedOffset = NonNullable<ResponseOf<'OffsetFetch'>['topics']>[number]['partitions'][number];

/**
 * Sends OffsetFetch for one partition, and returns its row. After a restart or a failover, use
 * `fetchStableOffset`.
 */
export async function fetchOffset(
  client: Client,
  groupId: string,
  topic: string,
  { isStable = false, partition = 0 } = {},
): Promise<Partial<FetchedOffset>> {
  const version = client.version('OffsetFetch', lastWithOneGroup);
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  const answer = await client.call('OffsetFetch', version, {
    groupId,
    topics,
    ...(isStable && requireStableIn(version)),
  });
  // An unknown group has no offset. The error itself violates only GOF-002.
  if (answer.errorCode === GROUP_ID_NOT_FOUND) return { errorCode: NONE, committedOffset: -1n };

  const [found] = answer.topics!;
  return (found?.partitions ?? [])[0] ?? {};
}

/**
 * Fetches the committed offset as a consumer does: with RequireStable, and again while a commit is pending.
 */
export const fetchStableOffset = async (
  client: Client,
  groupId: string,
  topic: string,
): Promise<Partial<FetchedOffset>> =>
  await client.eventually(
    async () => await fetchOffset(client, groupId, topic, { isStable: true }),
    ({ errorCode }) => errorCode !== UNSTABLE_OFFSET_COMMIT,
  );
