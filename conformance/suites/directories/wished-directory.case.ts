import { defineCase } from '../../case.ts';
import {
  directoryNumber,
  logDirOf,
  moveToLogDir,
  otherLogDir,
  replicaDirectories,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';
import { createWithFourRecords } from '../../testkit/records/log-contents.ts';

export default defineCase({
  id: 'directories/wished-directory',
  why: 'A reassignment names the directory of a replica before the broker has it.',
  checks: ['DIR-019'],
  needs: ['dataDir'],
  apis: { AlterReplicaLogDirs: 0, DescribeLogDirs: 0 },
  axes: { version: { api: 'AlterReplicaLogDirs' } },
  config: threeDirectories,

  async run(context) {
    // Ask to move four partitions of a topic that does not exist yet. Each gets UNKNOWN_TOPIC_OR_PARTITION
    // (3), but is later created in that directory.
    const { client, expect, axis, topicName } = context;
    const version = Number(axis.version);
    const { topic } = await createWithFourRecords(context);
    const place = await logDirOf(context, topic);

    // By default a new partition would not be placed in the directory with the most logs.
    const to = await otherLogDir(context, place.path);
    const later = topicName('later');
    const wished = await moveToLogDir(client, to, later, [0, 1, 2, 3], version);
    expect('DIR-019', new Set(wished.values()), 'error codes before there is such a topic', 'error').equals(
      new Set([3]),
    );
    await client.createTopic(later, { partitions: 4 });
    await context.eachExample([0, 1, 2, 3], async (partition) => {
      expect(
        'DIR-019',
        await replicaDirectories(context, later, partition),
        `directories of partition ${partition}`,
      ).equals([`${directoryNumber(to)}/${later}-${partition}`]);
    });
  },
});
