/** Brokers that are registered but do not serve, as DescribeCluster v2 shows them. */
import type { Client } from '../../driver/client/client.ts';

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
