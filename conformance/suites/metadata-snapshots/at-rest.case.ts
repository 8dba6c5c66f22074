import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { inspectDirectory } from '../../inspect/check-directory.ts';
import { treeOfNode } from '../../inspect/disk-tree.ts';
import { BROKER, changeConfigs, SET } from '../../testkit/admin/configs.ts';
import { alterQuotas, clientEntity, quotaEntry } from '../../testkit/security/quotas.ts';
import { alterCredentials, credentialUpsertion } from '../../testkit/security/scram-credentials.ts';

const home = '__cluster_metadata-0';
const looksAt: readonly RequirementId[] = ['BAT-013', 'SNP-001', 'SNP-002'];
const mostTopics = 40;

const snapshotsOn = async (disk: NodeDisk): Promise<string[]> =>
  (await disk.list(home)).map(({ name }) => name).filter((name) => /^\d{20}-\d{10}\.checkpoint$/.test(name));

/**
 * Expects that ktck's check of a data directory finds the snapshots well-formed and consistent with the log.
 */
async function expectSound({ expect, evidence }: CaseContext, disk: NodeDisk): Promise<void> {
  const tree = await treeOfNode(disk, (path) => !path.includes('-') || path.startsWith(home));
  const wrong = inspectDirectory(tree).findings.filter(({ severity }) => severity === 'error');
  for (const id of looksAt) {
    const said = wrong
      .filter(({ requirement }) => requirement === id)
      .map(({ file, start, end, message }) => `${file} ${start ?? ''}..${end ?? ''} ${message}`);
    expect(id, said, 'problems in the snapshot files').equals([]);
  }
  evidence('snapshots', (await snapshotsOn(disk)).length);
}

export default defineCase({
  id: 'metadata-snapshots/at-rest',
  why: 'Nodes that load a snapshot must agree with nodes that have read the log.',
  checks: [...looksAt, 'SNP-006'],
  needs: ['dataDir', 'restart', 'config'],
  config: { 'metadata.log.max.record.bytes.between.snapshots': '2000' },
  destructive: true,
  minEvidence: { snapshots: 2 },

  async run(context) {
    // Change the metadata until the node has written two more snapshots. Stop it, and examine the files.
    const { client, cluster, expect, topicName } = context;
    const node = cluster.nodes[0]!;
    const disk = cluster.disk(node);
    // Quotas, credentials and settings put further kinds of records into the snapshots, if the broker accepts
    // them.
    if (client.versions('AlterClientQuotas'))
      await alterQuotas(client, [quotaEntry(clientEntity('app'), { producer_byte_rate: 1_000_000 })]);
    if (client.versions('AlterUserScramCredentials'))
      await alterCredentials(client, [credentialUpsertion('ann', 'SCRAM-SHA-256', 'secret')]);
    if (client.versions('IncrementalAlterConfigs'))
      await changeConfigs(client, [[BROKER, '', [['log.retention.ms', SET, '1000000']]]]);
    const before = (await snapshotsOn(disk)).length;
    // Each topic takes more than 200 bytes.
    for (let topics = 0; topics < mostTopics && (await snapshotsOn(disk)).length < before + 2; topics++)
      await client.createTopic(topicName(String(topics)), {
        partitions: 3,
        configs: { 'retention.ms': String(topics), 'max.message.bytes': '1000000' },
      });
    const written = await client.eventually(
      async () => (await snapshotsOn(disk)).length - before,
      (count) => count >= 2,
    );
    expect('SNP-006', written, 'snapshots after several times 2,000 bytes').atLeast(2);
    await cluster.restart(node, 'clean', (stopped) => expectSound(context, stopped));
    await client.expectAlive();
  },
});
