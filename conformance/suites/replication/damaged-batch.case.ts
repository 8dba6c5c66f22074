import { defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { preparation } from '../../driver/waits.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { readUpTo, recordValues, untilInSync } from '../../testkit/cluster/replicas.ts';
import { readSegments } from '../../testkit/files/partition-directory.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'replication/damaged-batch',
  why: 'A disk that returns wrong bytes must not spread them to the replicas that still have the right ones.',
  checks: ['REP-004'],
  nodes: 3,
  needs: ['dataDir'],
  apis: { AlterPartitionReassignments: 0 },
  destructive: true,
  minEvidence: { refused: 1, repaired: 1 },

  async run({ client, cluster, expect, evidence, topicName }) {
    // Damage a batch on the disk of the only replica, and add a follower. The follower must not store that
    // batch, and must catch up when the damage is repaired.
    const [source, follower] = cluster.nodes as [number, number];
    const [damaged, sound] = [topicName('damaged'), topicName('sound')];
    for (const topic of [damaged, sound]) {
      await client.createTopic(topic, { replicas: [source] });
      const producer = await IdempotentProducer.open(client, topic);
      for (const prefix of ['a', 'b', 'c']) await producer.write(1, prefix);
    }
    await cluster.restart(source, 'clean', async (disk) => await flipByteOfSecondBatch(disk, damaged));
    for (const topic of [damaged, sound]) await errorOfReassignment(client, topic, [source, follower]);
    await untilInSync(client, sound, [source, follower], 'ISR-003');
    // The follower has the records of the other topic, so it has asked for these as well.
    const hasDirectory = async () =>
      (await cluster.disk(follower).list('')).some(({ name }) => name === `${damaged}-0`);
    await client.waitFor(preparation('the directory of the new replica'), hasDirectory, Boolean);
    await client.sleep(3_000);
    const [stored] = await readSegments(cluster.disk(follower), damaged);
    const offsets = stored!.stream.batches.map(({ baseOffset }) => baseOffset);
    expect('REP-004', offsets.includes(1n), 'whether the follower has the damaged batch').equals(false);
    evidence('refused');

    await cluster.restart(source, 'clean', async (disk) => await flipByteOfSecondBatch(disk, damaged));
    await untilInSync(client, damaged, [source, follower], 'ISR-003');
    const connection = await client.connect(follower);
    const read = recordValues(await readUpTo(client, damaged, 3n, { connection }));
    expect('REP-004', read, 'records of the follower after the repair', 'records').equals(['a0', 'b0', 'c0']);
    evidence('repaired');
  },
});

/** Changes the last byte of the second batch; a second call restores it. */
async function flipByteOfSecondBatch(disk: NodeDisk, topic: string): Promise<void> {
  const [segment] = await readSegments(disk, topic);
  const path = `${segment!.stem}.log`;
  const bytes = Buffer.from(await disk.read(path));
  bytes[segment!.stream.batches[2]!.position - 1]! ^= 1;
  await disk.write(path, bytes);
}
