/** Offsets of a group inside a transaction, for partition 0 of a topic. */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client } from '../../driver/client/client.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import type { RequestOf } from '../../wire/messages.ts';
import { untilSucceeded } from '../cluster/retries.ts';
import { topicsToCommit } from '../groups/commits.ts';
import type { TransactionalProducer } from './transactional-producer.ts';

export const groupOffsetApis = { AddOffsetsToTxn: 0, TxnOffsetCommit: 3, OffsetFetch: 7 };

interface GroupOffset {
  readonly groupId: string;
  readonly topic: string;
  readonly offset: bigint;
  /** The fields that name a member. */
  readonly member?: RequestOf<'TxnOffsetCommit'>;
}

/** Adds the group to the transaction, and returns the error code of TxnOffsetCommit. */
export async function tryCommitOffset(
  client: Client,
  producer: TransactionalProducer,
  { groupId, topic, offset, member }: GroupOffset,
): Promise<{ readonly errorCode: number }> {
  await untilSucceeded(
    client,
    'AddOffsetsToTxn',
    async () => await client.call(...producer.addOffsetsRequest(groupId)),
  );
  const request = producer.commitOffsetsRequest({
    groupId,
    ...member,
    topics: topicsToCommit(topic, 0, offset),
  });
  return { errorCode: errorCodeOf('TxnOffsetCommit', await client.call(...request)) };
}

/** Commits an offset that the case needs in a transaction, and repeats that until it is accepted. */
export async function commitOffset(...asked: Parameters<typeof tryCommitOffset>): Promise<void> {
  await untilSucceeded(asked[0], 'TxnOffsetCommit', async () => await tryCommitOffset(...asked));
}

/**
 * Waits until no transaction is open for the committed offset of partition 0, and returns the offset or the
 * error.
 */
export async function stableOffset(client: Client, groupId: string, topic: string): Promise<bigint | string> {
  const body = { groupId, topics: [{ name: topic, partitionIndexes: [0] }], requireStable: true };
  const found = await client.eventually(
    async () => (await client.call('OffsetFetch', 7, body)).topics?.[0]?.partitions[0],
    (partition) => partition?.errorCode === NONE,
  );
  return found?.errorCode === NONE ? found.committedOffset : `error ${found?.errorCode}`;
}
