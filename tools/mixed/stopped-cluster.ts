/**
 * The end of a mixed cluster: stops all nodes, compares what their disks have of every topic, and checks the
 * directories like `ktck check`.
 */
import type { Cluster } from '../../conformance/driver/subject/cluster.ts';
import { inspectDirectory } from '../../conformance/inspect/check-directory.ts';
import { treeOfNode } from '../../conformance/inspect/disk-tree.ts';
import { metadataTopic } from '../../conformance/inspect/names.ts';
import { readSegments } from '../../conformance/testkit/files/partition-directory.ts';
import { logProblems, lostRecords, type ReplicaLog, sharedDifferences } from './replica-logs.ts';

/** The number of acknowledged records, by topic and partition. */
export type Acknowledged = ReadonlyMap<string, readonly number[]>;

export interface Examination {
  /** Acknowledged records that at least one replica does not have, counted for each replica. */
  readonly lost: number;
  /** Errors and warnings of `ktck check`. */
  readonly findings: number;
  /** All that is wrong, as sentences. */
  readonly problems: readonly string[];
}

/** More than any file of a stopped broker. */
const largestBytes = 1 << 30;

export async function examineStopped(cluster: Cluster, acknowledged: Acknowledged): Promise<Examination> {
  const all = [...cluster.nodes, ...cluster.controllers]; // Brokers ask a controller for leave.
  for (const node of all) await cluster.stop(node, 'clean');
  const problems: string[] = [];
  let lost = 0;
  for (const [topic, partitions] of acknowledged) {
    for (const [partition, count] of partitions.entries()) {
      const name = `${topic}-${partition}`;
      const logs = await storedLogs(cluster, topic, partition);
      for (const log of logs) lost += lostRecords(count, log).length;
      problems.push(...logProblems(count, logs).map((problem) => `${name}: ${problem}`));
    }
  }
  // `ktck check` compares each snapshot with the log before it, so equal metadata logs mean equal metadata.
  if (cluster.controllers.length > 0) {
    const logs = await storedLogs(cluster, metadataTopic, 0, all);
    problems.push(...sharedDifferences(logs).map((problem) => `${metadataTopic}: ${problem}`));
  }
  const findings = [];
  for (const node of all) {
    const tree = await treeOfNode(cluster.disk(node), () => true, largestBytes);
    for (const { severity, file, message } of inspectDirectory(tree).findings)
      if (severity !== 'note') findings.push(`node ${node}, ${file}: ${message}`);
  }
  return { lost, findings: findings.length, problems: [...problems, ...findings] };
}

/** All complete batches that these nodes have of a partition. */
async function storedLogs(
  cluster: Cluster,
  topic: string,
  partition: number,
  nodes = cluster.nodes,
): Promise<ReplicaLog[]> {
  const logOf = async (node: number): Promise<ReplicaLog> => {
    const segments = await readSegments(cluster.disk(node), topic, partition);
    return { node, batches: segments.flatMap(({ stream }) => stream.batches) };
  };
  return await Promise.all(nodes.map(logOf));
}
