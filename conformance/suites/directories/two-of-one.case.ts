import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import {
  directoryNumber,
  logDirOf,
  refusesToStart,
  rewriteIdentity,
  threeDirectories,
  type Undo,
} from '../../testkit/admin/log-dirs.ts';
import { listDirectory, readText } from '../../testkit/files/partition-directory.ts';
import { createWithFourRecords, expectLogUnchanged } from '../../testkit/records/log-contents.ts';

async function removeMetaProperties(disk: NodeDisk): Promise<Undo> {
  const own = await disk.read('meta.properties');
  await disk.remove('meta.properties');
  return () => disk.write('meta.properties', own);
}

async function copyReplicaToNextDirectory(context: CaseContext, topic: string, place: number): Promise<Undo> {
  const { cluster } = context;
  const [from, to] = [place, (place + 1) % 3].map((at) => cluster.disk(cluster.nodes[0]!, at));
  const path = `${topic}-0`;
  for (const name of await listDirectory(from!, path))
    await to!.write(`${path}/${name}`, await from!.read(`${path}/${name}`));
  return () => to!.remove(path);
}

const requirementOf: Record<string, RequirementId> = {
  'one directory.id': 'DIR-020',
  'one replica': 'DIR-008',
  'two clusters': 'RCV-010',
  'no name': 'RCV-025',
};

export default defineCase({
  id: 'directories/two-of-one',
  why: `When two log directories contradict each other, the broker refuses to start instead of choosing one.`,
  checks: ['DIR-008', 'DIR-020', 'RCV-010', 'RCV-025'],
  needs: ['dataDir', 'restart'],
  apis: { DescribeLogDirs: 0 },
  config: threeDirectories,
  destructive: true,
  minEvidence: { refused: 2 }, // In ZooKeeper mode directories have no ids, and may lack meta.properties.

  async run(context) {
    // Damage the directories of a stopped broker in four ways: the same directory.id twice, another cluster
    // id, logs without meta.properties, and one replica in two directories. Each start is refused.
    const { cluster, expect, evidence } = context;
    const [node] = cluster.nodes;
    const { topic, before } = await createWithFourRecords(context);
    const place = directoryNumber((await logDirOf(context, topic)).path);
    await cluster.stop(node!, 'clean');
    const second = cluster.disk(node!, 1);
    const firstId = /^directory\.id=.*$/m.exec(
      (await readText(cluster.disk(node!), 'meta.properties')) ?? '',
    )?.[0];
    const damages: Record<string, () => Promise<Undo>> = {
      'one directory.id': () =>
        rewriteIdentity(second, (text) => text.replace(/^directory\.id=.*$/m, firstId ?? '')),
      'two clusters': () =>
        rewriteIdentity(second, (text) =>
          text.replace(/^cluster\.id=.*$/m, 'cluster.id=AAAAAAAAAAAAAAAAAAAAAA'),
        ),
      'no name': () => removeMetaProperties(cluster.disk(node!, place)),
      'one replica': () => copyReplicaToNextDirectory(context, topic, place),
    };
    for (const [name, damage] of Object.entries(damages)) {
      const undo = await damage();
      const refused = await refusesToStart(cluster, node!);
      expect(requirementOf[name]!, refused, `the start with ${name} is refused`).equals(true);
      if (refused) evidence('refused');
      else await cluster.stop(node!, 'clean');
      await undo();
    }
    await cluster.start(node!);
    await expectLogUnchanged(context, 'DIR-008', topic, before);
  },
});
