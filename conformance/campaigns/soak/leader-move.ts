/** Moves the leader of a partition as operators do: another replica becomes the preferred one, and is elected. */
import type { Tree } from '../../wire/tree.ts';
import type { EnduringClient } from './enduring-client.ts';

const timeoutMs = 5_000;
const preferredElection = 0;

export interface LeaderMove {
  readonly topic: string;
  readonly partition: number;
  /** A replica of the partition. */
  readonly to: number;
}

/** Repeats both requests until the replica leads, because the controller may change meanwhile. */
export async function moveLeader(
  client: EnduringClient,
  { topic, partition, to }: LeaderMove,
): Promise<void> {
  await client.until(`broker ${to} does not become the leader of ${topic}-${partition}`, async () => {
    const rows = await client.partitions(topic);
    const row = rows.find(({ partitionIndex }) => partitionIndex === partition);
    if (row?.leaderId === to) return true;
    const controller = await client.controller();
    if (row === undefined || controller === undefined) return undefined;
    const others = (row.replicaNodes as readonly number[]).filter((node) => node !== to);
    const partitions: Tree[] = [{ partitionIndex: partition, replicas: [to, ...others] }];
    await client.ask(controller, 'AlterPartitionReassignments', 0, {
      timeoutMs,
      topics: [{ name: topic, partitions }],
    });
    await client.ask(controller, 'ElectLeaders', client.version('ElectLeaders', 2), {
      electionType: preferredElection,
      topicPartitions: [{ topic, partitions: [partition] }],
      timeoutMs,
    });
    return undefined;
  });
}
