import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { inspectDirectory } from '../../inspect/check-directory.ts';
import { treeOfNode } from '../../inspect/disk-tree.ts';

const metadataDirectory = '__cluster_metadata-0';
const checked: readonly RequirementId[] = ['BAT-012', 'CKP-010'];

/** Expects that the inspector finds the metadata log, without errors. */
async function expectValid(
  { expect, evidence, untestable }: CaseContext,
  disk: NodeDisk,
  how: string,
): Promise<void> {
  const tree = await treeOfNode(disk, (path) => !path.includes('-') || path.startsWith(metadataDirectory));
  if (!tree.list('').some(({ name }) => name === metadataDirectory))
    untestable('this node has no metadata log');
  const wrong = inspectDirectory(tree).findings.filter(
    ({ severity, file }) => severity !== 'note' && file.startsWith(metadataDirectory),
  );
  for (const id of checked) {
    const findings = wrong
      .filter(({ requirement }) => requirement === id)
      .map(({ file, start, end, message }) => `${file} ${start ?? ''}..${end ?? ''} ${message}`);
    expect(id, findings, `findings in the metadata log after a ${how} stop`).equals([]);
  }
  evidence('inspections');
}

export default defineCase({
  id: 'log/metadata-at-rest',
  why: 'Other nodes have to be able to read every record of the metadata log.',
  checks: checked,
  needs: ['dataDir', 'restart'],
  destructive: true,
  minEvidence: { inspections: 2 },

  async run(context) {
    const { client, cluster, topicName } = context;
    const node = cluster.nodes[0]!;
    for (const how of ['clean', 'kill'] as const) {
      await client.createTopic(topicName(how), { partitions: 3, configs: { 'retention.ms': '86400000' } });
      await cluster.restart(node, how, (disk) => expectValid(context, disk, how));
    }
    await client.expectAlive();
  },
});
