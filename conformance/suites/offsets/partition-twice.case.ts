import { defineCase } from '../../case.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'offsets/partition-twice',
  why: 'The response could not show which result belongs to which entry.',
  checks: ['LOF-010'],
  axes: { version: fewVersions },

  async run({ client, expect, axis, topicName }) {
    // Name partition 0 twice and partition 1 once in a ListOffsets request. Only partition 0 gets
    // INVALID_REQUEST (42).
    const name = topicName();
    await client.createTopic(name, { partitions: 2 });
    const version = versionAt(client, 'ListOffsets', axis.version);
    const one = (partitionIndex: number, timestamp: bigint): Tree => ({
      partitionIndex,
      timestamp,
      ...(version >= 4 ? { currentLeaderEpoch: -1 } : {}),
    });
    const body = await client.call('ListOffsets', version, {
      replicaId: -1,
      ...(version >= 2 ? { isolationLevel: 0 } : {}),
      topics: [{ name, partitions: [one(0, -1n), one(1, -1n), one(0, -2n)] }],
      ...(version >= 10 ? { timeoutMs: 15_000 } : {}),
    });
    const rows = body.topics.flatMap((topic) => topic.partitions);
    const errorsOf = (index: number): Set<unknown> =>
      new Set(rows.filter((row) => row.partitionIndex === index).map((row) => row.errorCode));
    expect('LOF-010', [...errorsOf(0)], 'error codes of the partition named twice', 'error').equals([42]);
    expect('LOF-010', [...errorsOf(1)], 'error codes of the partition named once', 'error').equals([0]);
    await client.expectAlive();
  },
});
