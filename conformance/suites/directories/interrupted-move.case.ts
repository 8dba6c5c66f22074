import { defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import {
  directoryNumber,
  expectMoved,
  logDirOf,
  moveToLogDir,
  otherLogDir,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';
import { createInSmallSegments, listDirectory } from '../../testkit/files/partition-directory.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectLogUnchanged, readAllRecords, servedDuringMove } from '../../testkit/records/log-contents.ts';

/** The name of a copy that the node began before a restart. */
const copyName = (topic: string): string => `${topic}-0.${'0123456789abcdef'.repeat(2)}-future`;

/** The files that are copied if they exist. Release 2.8 in ZooKeeper mode has no partition.metadata. */
const besideLogs = ['partition.metadata', 'leader-epoch-checkpoint'];

/** Writes an incomplete copy, as an interrupted move leaves it: the first segment and the topic id. */
async function plant(from: NodeDisk, to: NodeDisk, topic: string): Promise<void> {
  const names = await listDirectory(from, `${topic}-0`);
  const firstLog = names.find((name) => name.endsWith('.log'))!;
  for (const name of [firstLog, ...besideLogs.filter((file) => names.includes(file))])
    await to.write(`${copyName(topic)}/${name}`, await from.read(`${topic}-0/${name}`));
}

export default defineCase({
  id: 'directories/interrupted-move',
  why: 'When the node stops during a move, no record is lost and the move can be completed.',
  checks: ['DIR-016'],
  needs: ['dataDir', 'restart'],
  apis: { AlterReplicaLogDirs: 0, DescribeLogDirs: 0 },
  axes: { how: ['clean', 'kill'] },
  config: threeDirectories,
  destructive: true,

  async run(context) {
    const { client, cluster, expect, axis, topicName } = context;
    const [node] = cluster.nodes;
    const topic = topicName();
    await createInSmallSegments(context, topic, 1_024);
    await fillPartition(client, topic, { batches: 9, recordsEach: 2, valueBytes: 150 });
    const before = await readAllRecords(context, topic);
    const from = await logDirOf(context, topic);
    const to = await otherLogDir(context, from.path);
    await cluster.restart(node!, axis.how === 'kill' ? 'kill' : 'clean', async () => {
      const [old, fresh] = [from.path, to].map((path) => cluster.disk(node!, directoryNumber(path)));
      await plant(old!, fresh!, topic);
    });
    await untilServed(client, topic);
    const meanwhile = await servedDuringMove(context, topic);
    expect('DIR-016', meanwhile, 'records while an incomplete copy exists').equals(before);
    const codes = await moveToLogDir(client, to, topic, [0]);
    expect('DIR-016', codes.get(0), 'error code of the repeated move').isError('NONE');
    await expectMoved(context, 'DIR-016', to, topic);
    await expectLogUnchanged(context, 'DIR-016', topic, before);
  },
});
