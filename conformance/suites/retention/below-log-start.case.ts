/**
 * Moves the log start offset of five segments with DeleteRecords. Retention then deletes the files of the
 * segments below it, although the topic has no limit of age or size.
 */
import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { readSegments } from '../../testkit/files/partition-directory.ts';
import { afterRetention, createForRetention, produceAged } from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/below-log-start',
  why: 'DeleteRecords only moves the log start offset, and retention frees the disk space.',
  checks: ['RET-010'],
  needs: ['dataDir'],
  apis: { DeleteRecords: 0 },
  waitsFor: ['retention'],

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    const disk = cluster.disk(cluster.nodes[0]!);
    const bases = async (): Promise<bigint[]> => (await readSegments(disk, topic)).map(({ base }) => base);
    await createForRetention(context, topic, { 'retention.ms': '-1', 'retention.bytes': '-1' });
    await produceAged(context, topic, [0n, 0n, 0n, 0n, 0n]);
    await afterRetention(context);
    expect('RET-010', await bases(), 'base offsets while nothing is below the start').equals([
      0n,
      1n,
      2n,
      3n,
      4n,
    ]);
    await deleteRecords(client, topic, 3n);
    await afterRetention(context);
    expect('RET-010', await bases(), 'base offsets with the start at 3').equals([3n, 4n]);
    await deleteRecords(client, topic, -1n);
    await afterRetention(context);
    expect('RET-010', await bases(), 'base offsets with the start at the end').equals([4n]);
  },
});
