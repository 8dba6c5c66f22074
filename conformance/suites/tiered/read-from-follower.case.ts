import { defineCase } from '../../case.ts';
import { describeLogDirs } from '../../testkit/admin/log-dirs.ts';
import { longSessionSettings } from '../../testkit/admin/move-leader.ts';
import { untilTiered } from '../../testkit/tiered/tier.ts';
import { afterTiering, createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/read-from-follower',
  why: 'A consumer that reads from the replica in its rack must find the old records there too.',
  checks: ['TIR-053', 'TIR-010'],
  since: '3.9',
  needs: ['remote'],
  nodes: 3,
  optionalConfig: longSessionSettings,
  apis: { Fetch: 11, DescribeLogDirs: 0 },

  async run(context) {
    // The first 20 of 23 records are only remote. The follower must delete its local copies too, and still
    // serve all records to a consumer.
    const { client, cluster, expect } = context;
    const [leader, follower] = cluster.nodes as [number, number];
    const topic = await createMostlyRemote(context, { replicas: [leader, follower] });
    await afterTiering(context, { replicas: [follower] });
    const connection = await client.connect(follower);
    const atFollower = { call: connection.call, version: client.version.bind(client) };
    const localSize = async (): Promise<bigint> =>
      (await describeLogDirs(atFollower, [{ topic: topic.name, partitions: [0] }]))
        .flatMap(({ replicas }) => replicas)
        .reduce((sum, { sizeBytes }) => sum + sizeBytes, 0n);
    // A follower may close its segments at other offsets than the leader.
    const most = BigInt(8 * topic.batchBytes);
    const isTrimmed = (size: bigint): boolean => size > 0n && size <= most;
    expect(
      'TIR-010',
      await untilTiered(context, localSize, isTrimmed),
      'bytes on the disk of the follower',
      'other',
    ).holds(isTrimmed, `from 1 to ${most}`);
    await topic.expectRead('TIR-053', 'the records that the follower serves', 0n, { connection });
  },
});
