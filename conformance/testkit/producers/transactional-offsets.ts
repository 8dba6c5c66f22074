/** Offsets of a group inside a transaction, for partition 0 of a topic. */
import type { Client } from '../../driver/client.ts';
import type { Tree } from '../../wire/tree.ts';
import { classic, type Producer, untilDone } from './transactions.ts';

export const groupOffsetApis = { AddOffsetsToTxn: 0, TxnOffsetCommit: 3, OffsetFetch: 7 };

interface GroupOffset {
  readonly groupId: string;
  readonly topic: string;
  readonly offset: bigint;
  /** The fields that name a member. */
  readonly member?: Tree;
}

const firstPartitionOf = ({ topics }: Tree): Tree | undefined =>
  ((topics as readonly Tree[])[0]?.partitions as readonly Tree[] | undefined)?.[0];

/** Adds the group to the transaction, and returns the error code of TxnOffsetCommit. */
export async function tryCommitOffset(
  client: Client,
  { transactionalId, producerId, producerEpoch }: Producer,
  { groupId, topic, offset, member }: GroupOffset,
): Promise<{ readonly errorCode: number }> {
  const identity = { transactionalId, producerId, producerEpoch, groupId };
  await untilDone(client, 'AddOffsetsToTxn', async () => {
    const { errorCode } = await client.call(
      'AddOffsetsToTxn',
      client.version('AddOffsetsToTxn', 3),
      identity,
    );
    return { errorCode: errorCode };
  });
  const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: '' }];
  const body = { ...identity, ...member, topics: [{ name: topic, partitions }] };
  const answer = await client.call(
    'TxnOffsetCommit',
    client.version('TxnOffsetCommit', classic.TxnOffsetCommit),
    body,
  );
  return { errorCode: firstPartitionOf(answer)?.errorCode as number };
}

/** The same for an offset that the case needs. */
export async function commitOffset(...asked: Parameters<typeof tryCommitOffset>): Promise<void> {
  await untilDone(asked[0], 'TxnOffsetCommit', async () => await tryCommitOffset(...asked));
}

/** The offset, once no transaction is open for it. */
export async function stableOffset(client: Client, groupId: string, topic: string): Promise<unknown> {
  const body = { groupId, topics: [{ name: topic, partitionIndexes: [0] }], requireStable: true };
  const look = async (): Promise<Tree | undefined> =>
    firstPartitionOf(await client.call('OffsetFetch', 7, body));
  const found = await client.eventually(look, (partition) => partition?.errorCode === 0);
  return found?.errorCode === 0 ? found.committedOffset : `error ${found?.errorCode}`;
}
