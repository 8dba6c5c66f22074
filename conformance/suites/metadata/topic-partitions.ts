/** Sends DescribeTopicPartitions and reads its response. */
import type { DescribeTopicPartitionsResponse } from '../../../spec/protocol/generated/message-types.ts';
import type { Client } from '../../driver/client/client.ts';
import { topicsOf } from '../../testkit/cluster/metadata.ts';
import type { Tree } from '../../wire/tree.ts';

type Page = DescribeTopicPartitionsResponse;

export const describeTopics = async (
  client: Client,
  names: readonly string[],
  { limit = 2_000, cursor = null }: { readonly limit?: number; readonly cursor?: Tree | null } = {},
): Promise<Page> =>
  await client.call('DescribeTopicPartitions', 0, {
    topics: names.map((name) => ({ name })),
    responsePartitionLimit: limit,
    cursor,
  });

export const describedPartitions = (topic: Tree | undefined): readonly Tree[] =>
  (topic?.partitions ?? []) as readonly Tree[];

/** The partitions of a response as `orders-0`, in its order. */
export const partitionNames = (page: Page): string[] =>
  topicsOf(page).flatMap((topic) =>
    describedPartitions(topic).map((one) => `${topic.name}-${one.partitionIndex}`),
  );

/** The responses from the first to the one without a next cursor, but at most `mostPages`. */
export async function allPages(
  client: Client,
  names: readonly string[],
  { limit, mostPages }: { readonly limit: number; readonly mostPages: number },
): Promise<Page[]> {
  const pages = [await describeTopics(client, names, { limit })];
  while (pages.at(-1)!.nextCursor !== null && pages.length < mostPages)
    pages.push(await describeTopics(client, names, { limit, cursor: pages.at(-1)!.nextCursor }));
  return pages;
}
