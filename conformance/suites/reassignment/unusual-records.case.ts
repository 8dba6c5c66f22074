import { defineCase } from '../../case.ts';
import { contents } from '../../testkit/records/batches.ts';
import { keptAtAnyTime, lookUpEachRow, storeUnusual } from '../../testkit/records/unusual-records.ts';
import { movePartition } from './move-partition.ts';

export default defineCase({
  id: 'reassignment/unusual-records',
  why: 'A follower appends and indexes records of any length and time with other code than its leader.',
  checks: ['RAS-021', 'LOF-003'],
  nodes: 2,
  apis: { AlterPartitionReassignments: 0 },

  async run(context) {
    // Store batches with extreme lengths and timestamps, and move the partition to another broker. It must
    // serve the same records, and find them by time.
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { ...keptAtAnyTime, replicas: [cluster.nodes[0]!] });
    const rows = await storeUnusual(context, topic);

    await movePartition(context, topic);
    const found = contents(await client.fetchAll(topic, 0));
    expect('RAS-021.2', found, 'records after the move', 'log').equals(rows.flat());
    await lookUpEachRow(context, topic, rows, 'after the move');
  },
});
