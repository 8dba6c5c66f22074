import { defineCase } from '../../case.ts';
import {
  CompactedTopic,
  dataRecords,
  keyedRows,
  segmentBytes,
} from '../../testkit/records/compacted-topic.ts';
import { movePartition } from './move-partition.ts';

export default defineCase({
  id: 'reassignment/compacted-log',
  why: 'A new replica of a compacted partition gets batches with gaps before, between and inside them.',
  checks: ['RAS-021', 'CMP-019'],
  nodes: 2,
  apis: { AlterPartitionReassignments: 0 },
  waitsFor: ['compaction'],

  async run(context) {
    // Compact a log so that some batches vanish and one loses a part of its records, and move it to another
    // broker. It must serve the same records. `keyedRows(5, 2, …)` gives five records with two keys in turn.
    const { cluster, expect, topicName } = context;
    const table = await CompactedTopic.create(context, topicName(), {}, segmentBytes, {
      replicas: [cluster.nodes[0]!],
    });
    await table.send(keyedRows(3, 3, 'replaced'));
    await table.send(keyedRows(5, 2, 'partly kept', 'other'));
    await table.send(keyedRows(3, 3, 'replaced again'));
    const before = dataRecords(
      await table.cleanRound('CMP-019', keyedRows(3, 3, 'kept'), 'offsets before the move'),
    );

    await movePartition(context, table.topic);
    expect('RAS-021.2', dataRecords(await table.read()), 'records after the move', 'log').equals(before);
  },
});
