/** Transactions as DescribeTransactions and the logs of their partitions show them. */
import type { Client } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Tree } from '../../wire/tree.ts';
import { sortedIds } from '../cluster/replicas.ts';

/** Describes a transactional id, with its partitions as sorted texts such as `orders-0`. */
export async function describeTransaction(client: Client, transactionalId: string): Promise<Tree> {
  const answer = await client.call('DescribeTransactions', 0, { transactionalIds: [transactionalId] });
  const { topics, ...row } = asList(answer.transactionStates)[0] ?? {};
  const partitions = asList(topics).flatMap(({ topic, partitions: numbers }) =>
    sortedIds(numbers ?? []).map((number) => `${topic}-${number}`),
  );
  return { ...row, partitions: partitions.sort() };
}

/** Waits until a partition has `least` transaction markers, and returns `COMMIT` or `ABORT` for each. */
export async function markersIn(
  client: Client,
  topic: string,
  partition: number,
  least: number,
): Promise<string[]> {
  const look = async (): Promise<string[]> =>
    (await client.fetchAll(topic, partition))
      .filter(({ control, transactional }) => control && transactional)
      .map(({ records }) => (records[0]?.key?.[3] === 1 ? 'COMMIT' : 'ABORT'));
  return await client.eventually(look, ({ length }) => length >= least);
}
