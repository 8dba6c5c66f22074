/** Lets a consumer read two records that only the leader has. The proxy adds them to the responses. */

import { asList } from '../../../driver/client/destinations.ts';
import { buildBatch } from '../../../wire/batch.ts';
import type { Tree } from '../../../wire/tree.ts';
import { isSame } from '../histories.ts';
import { withPartitions, withRows } from '../proxy/answers.ts';
import type { Call, Fault, Reaction } from '../proxy/fault.ts';
import type { ClientSetup } from './application.ts';

/**
 * Lets the consumer read two records that the log does not have, as from a leader that later loses them. The
 * records are gone when the returned fault ends. Until then the case must not write to the partition.
 */
export async function readUnreplicated(
  { context, topic }: Omit<ClientSetup, 'application'>,
  partition: number,
): Promise<Fault> {
  const { proxy, subject } = context;
  await topic.write(1, partition);
  const { baseOffset: last, partitionLeaderEpoch } = (await topic.batches(partition)).at(-1)!;
  const baseOffset = last + 1n;
  const lost = topic.newValues(2).map((value, at) => ({ partition, offset: Number(baseOffset) + at, value }));
  const records = lost.map(({ value }) => ({ value, timestamp: BigInt(Date.now()) }));
  const batch = buildBatch({ baseOffset, partitionLeaderEpoch, records });
  const highWatermark = baseOffset + BigInt(lost.length);
  const isRead = (): boolean => subject.named('record').some((record) => isSame(record, lost.at(-1)!));
  const isAtEnd = (row: Tree): boolean =>
    row.partition === partition && (row.fetchOffset as bigint) >= baseOffset;

  const respond = async ({ node, request, forward }: Call): Promise<Reaction> => {
    const asked = asList(request.topics)
      .flatMap(({ partitions }) => asList(partitions))
      .find(isAtEnd);
    if (asked === undefined) return undefined;
    const inRange = withPartitions(request, (row) =>
      row === asked ? { ...row, fetchOffset: baseOffset } : row,
    );
    const answer = await forward(node, inRange);
    const added = asked.fetchOffset === baseOffset && !isRead() ? batch : new Uint8Array(0);
    return withRows(answer, 'responses', (each) =>
      withRows(each, 'partitions', (row) =>
        row.partitionIndex === partition && row.errorCode === 0
          ? { ...row, highWatermark, lastStableOffset: highWatermark, records: added }
          : row,
      ),
    );
  };
  topic.truncated.push(...lost);
  const fault = proxy.on('Fetch', respond, { isOptional: true, isFallback: true });
  await subject.until(isRead);
  return fault;
}
