/** Brokers that are registered but do not serve. */
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { brokersOf, metadataRequest } from './metadata.ts';

/** The state of one broker in a DescribeCluster response. */
export async function describedState(
  client: Client,
  node: number,
  includeFencedBrokers: boolean,
): Promise<'serving' | 'fenced' | 'not listed'> {
  const { brokers } = await client.call('DescribeCluster', 2, { includeFencedBrokers });
  const found = brokers.find(({ brokerId }) => brokerId === node);
  if (found === undefined) return 'not listed';
  return found.isFenced ? 'fenced' : 'serving';
}

/**
 * Runs `createTopics`, and makes the case untestable unless Metadata lists all brokers before and after. A
 * broker that is fenced on a busy machine gets no new replicas.
 */
export async function withAllBrokers<Result>(
  { client, cluster, untestable }: CaseContext,
  createTopics: () => Promise<Result>,
): Promise<Result> {
  const version = client.version('Metadata', 12);
  const requireAll = async (): Promise<void> => {
    const listed = brokersOf(await client.call('Metadata', version, metadataRequest(version, [])));
    if (listed.length < cluster.nodes.length) untestable('Metadata does not list all brokers');
  };
  await requireAll();
  const result = await createTopics();
  await requireAll();
  return result;
}
