import { defineCase } from '../../case.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { deleteAtLeader, eventualPartition, readUpTo, recordValues } from '../../testkit/cluster/replicas.ts';
import { listDirectory, readSegments } from '../../testkit/files/partition-directory.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'replication/moved-replica',
  why: 'A partition must be able to move to another broker after records were deleted, and leave nothing behind.',
  checks: ['REP-006', 'REP-007'],
  nodes: 3,
  needs: ['dataDir'],
  apis: { DeleteRecords: 0, AlterPartitionReassignments: 0 },
  minEvidence: { moved: 1 },

  async run({ client, cluster, expect, evidence, topicName }) {
    // Delete the records below offset 3, inside the first batch, and move the partition. The new replica has
    // that whole batch and the log start offset 3, and the old one loses its directory.
    const [from, to] = cluster.nodes as [number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [from] });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(5, 'a');
    await producer.write(1, 'b');
    await deleteAtLeader(client, topic, 3n);

    await errorOfReassignment(client, topic, [to]);
    const moved = await eventualPartition(client, topic, ({ replicas }) => replicas.join() === String(to));
    expect('REP-006', moved.replicas, 'replicas after the move').equals([to]).orStop();
    const [segment] = await readSegments(cluster.disk(to), topic);
    expect('REP-006', segment?.stream.batches[0]?.baseOffset, 'base offset of the first batch').equals(0n);
    const connection = await client.connect(to);
    const { logStartOffset } = await client.fetch(topic, 0, 3n, { connection });
    expect('REP-006', logStartOffset, 'log start offset of the new replica').equals(3n);
    const read = recordValues(await readUpTo(client, topic, 6n, { connection, from: 3n }));
    expect('REP-006', read.at(-1), 'last record of the new replica', 'records').equals('b0');

    const left = await client.eventually(
      async () => await listDirectory(cluster.disk(from), ''),
      (names) => !names.includes(`${topic}-0`),
    );
    expect('REP-007', left.includes(`${topic}-0`), 'whether the directory is still there').equals(false);
    evidence('moved');
  },
});
