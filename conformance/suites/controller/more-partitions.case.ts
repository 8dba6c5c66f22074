import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { createPartitions, untilPartitionCount } from '../../testkit/admin/create-partitions.ts';
import { contents } from '../../testkit/records/batches.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'controller/more-partitions',
  why: 'Partitions are added while producers and consumers use the topic.',
  checks: ['TOP-030', 'TOP-065'],
  axes: { version: { api: 'CreatePartitions' } },
  minEvidence: { partitions: 3 },

  async run({ client, expect, evidence, axis, topicName, canCheck }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 2, recordsEach: 2 });
    const before = await untilPartitionCount(client, topic, 1);
    const codes = await createPartitions(client, [[topic, 3]], { version: Number(axis.version) });
    expect('TOP-030.1', codes.get(topic), 'error code').isError('NONE').orStop();
    const after = await untilPartitionCount(client, topic, 3);
    const rows = (after?.partitions ?? []) as readonly Tree[];
    const numbers = rows.map((row) => Number(row.partitionIndex)).sort((a, b) => a - b);
    expect('TOP-030.1', numbers, 'partitions').equals([0, 1, 2]);
    if (canCheck({ Metadata: 10 })) expect('TOP-030.3', after?.topicId, 'topic id').equals(before?.topicId);
    const [existing] = (before?.partitions ?? []) as readonly Tree[];
    for (const row of rows) {
      if (canCheck({ Metadata: 7 })) {
        const what = `leader epoch of partition ${row.partitionIndex}`;
        if (row.partitionIndex === 0)
          expect('TOP-030.3', row.leaderEpoch, what, 'cluster-state').equals(existing?.leaderEpoch);
        else expect('TOP-065', row.leaderEpoch, what, 'cluster-state').equals(0);
      }
      evidence('partitions');
    }
    const ends: unknown[] = [];
    for (const partition of [0, 1, 2]) {
      const listed = await client.eventually(
        async () => await client.listOffset(topic, partition, -1n),
        ({ errorCode }) => errorCode === NONE,
        { timeoutMs: 20_000, intervalMs: 50 },
      );
      ends.push(listed.offset);
    }
    expect('TOP-030', ends, 'end offsets', 'offset').equals([4n, 0n, 0n]);
    const kept = contents(await client.fetchAll(topic, 0));
    expect('TOP-030.3', kept.length, 'records of partition 0', 'records').equals(4);
  },
});
