import { defineCase } from '../../case.ts';
import { epochRows } from '../../testkit/files/partition-directory.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { leaderEpochOf, untilServed } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'replication/epoch-of-a-leader',
  why: 'Followers query a new leader for the end offsets of earlier epochs, even before it has appended any record.',
  checks: ['LEC-001'],
  needs: ['dataDir', 'restart'],
  apis: { Metadata: 7 },
  destructive: true,
  sharesFaults: true,

  async run(context) {
    // Write four records, and restart the broker. Its leader-epoch-checkpoint must have the new epoch at
    // offset 4, although that epoch has no record yet.
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 2, recordsEach: 2 });
    const old = await leaderEpochOf(client, topic);
    await cluster.restart(cluster.nodes[0]!, 'clean');
    await untilServed(client, topic);
    const current = await leaderEpochOf(client, topic);
    if (current === old) context.untestable('a restart of this subject begins no leader epoch');
    const rows = await epochRows(context, topic, current);
    expect('LEC-001', rows?.at(-1), 'last row of leader-epoch-checkpoint').equals([`${current}`, '4']);
  },
});
