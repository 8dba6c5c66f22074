/** Compares the log files of all replicas of a running cluster with each other, and with what was acknowledged. */
import type { Cluster } from '../../driver/subject/cluster.ts';
import type { EnduringClient } from './enduring-client.ts';
import { storedBatches } from './log-files.ts';
import { logProblems } from './replica-logs.ts';

/** The last records may still be on their way to some followers, so a difference counts only when it stays. */
export async function compareLogs(
  cluster: Cluster,
  client: EnduringClient,
  topic: string,
  acknowledgedIn: readonly number[],
): Promise<string[]> {
  const problems: string[] = [];
  for (const [partition, acknowledged] of acknowledgedIn.entries()) {
    const compare = async (): Promise<string[]> => {
      const logs = cluster.nodes.map(async (node) => ({
        node,
        batches: await storedBatches(cluster.disk(node), `${topic}-${partition}`),
      }));
      return logProblems(acknowledged, await Promise.all(logs));
    };
    const found = await client.lastWithin(10_000, compare, ({ length }) => length === 0);
    problems.push(...found.map((problem) => `partition ${partition}: ${problem}`));
  }
  return problems;
}
