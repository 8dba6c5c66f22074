/** Moves the replicas of a tiered partition, and reads its leader epochs. */

import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import { promised } from '../../driver/waits.ts';
import { electingApis } from '../../testkit/admin/move-leader.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { untilPartition } from '../../testkit/cluster/replicas.ts';
import { endOfEpoch, offsetSpec } from '../../testkit/records/list-offsets.ts';
import type { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

/** The APIs that are needed to move a leader and to ask for its epochs. */
export const movingApis = { ...electingApis, OffsetForLeaderEpoch: 2 };

/**
 * Reassigns the partition to a broker that has no replica of it. Returns whether that broker has become its
 * only replica and its leader.
 */
export async function moveToNewReplica(
  { client, untestable }: CaseContext,
  { name }: TieredTopic,
  node: number,
): Promise<boolean> {
  const code = await errorOfReassignment(client, name, [node]);
  if (code !== NONE) untestable(`the reassignment was refused with ${errorText(code)}`);
  const state = await untilPartition(
    client,
    name,
    ({ replicas, leader }) => replicas.length === 1 && leader === node,
    promised('RAS-003', 'the end of the reassignment'),
  );
  return state.leader === node;
}

/**
 * Returns the leader epochs that Fetch, ListOffsets and OffsetForLeaderEpoch report from this offset on. Each
 * batch must have one record, and each segment five.
 */
export async function reportedEpochs(
  { client }: CaseContext,
  topic: TieredTopic,
  from = 0n,
): Promise<Record<string, unknown>> {
  const ofBatches: number[] = [];
  const ofLookups: (number | undefined)[] = [];
  for (const { offset } of topic.written(from)) {
    if (BigInt(ofBatches.length) === offset - from) {
      const { batches } = await topic.fetch(offset);
      ofBatches.push(...batches.map(({ partitionLeaderEpoch }) => partitionLeaderEpoch));
    }
    // At the start of a segment, and inside it.
    if ([0n, 2n].includes(offset % 5n))
      ofLookups.push((await topic.listOffset(topic.timestampOf(Number(offset))))?.leaderEpoch);
  }
  const version = client.version('OffsetForLeaderEpoch');
  const ends: unknown[] = [];
  for (const leaderEpoch of new Set(ofBatches)) {
    const ask = async (): ReturnType<typeof endOfEpoch> =>
      await endOfEpoch(client, version, { topic: topic.name, leaderEpoch });
    ends.push(await client.eventually(ask, ({ errorCode }) => !isRetriable(errorCode)));
  }
  const ofEarliest = (await topic.listOffset(offsetSpec.earliest))?.leaderEpoch;
  return { ofBatches, ofLookups, ofEarliest, ends };
}
