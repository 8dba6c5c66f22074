import { defineCase } from '../../case.ts';
import { refusesToStart } from '../../testkit/admin/log-dirs.ts';
import { readText } from '../../testkit/files/partition-directory.ts';
import { createWithFourRecords, expectLogUnchanged } from '../../testkit/records/log-contents.ts';

export default defineCase({
  id: 'log/another-node',
  why: 'The partitions on a disk that was moved to the wrong machine must not be served there.',
  checks: ['RCV-010'],
  needs: ['dataDir', 'restart'],
  destructive: true,
  minEvidence: { refused: 1 },

  async run(context) {
    const { cluster, expect, evidence } = context;
    const { topic, before } = await createWithFourRecords(context);
    const node = cluster.nodes[0]!;
    await cluster.stop(node, 'clean');
    const disk = cluster.disk(node);
    const own = (await readText(disk, 'meta.properties')) ?? '';
    const foreign = own.replace(/^(node|broker)\.id=.*$/m, '$1.id=4711');
    expect('RCV-010', foreign, 'meta.properties contains a node id').notEquals(own).orStop();
    await disk.write('meta.properties', new TextEncoder().encode(foreign));
    const refused = await refusesToStart(cluster, node);
    expect('RCV-010', refused, 'startup with the directory of node 4711 is refused').equals(true);
    if (!refused) await cluster.stop(node, 'clean');
    else evidence('refused');
    await disk.write('meta.properties', new TextEncoder().encode(own));
    await cluster.start(node);
    await expectLogUnchanged(context, 'RCV-010', topic, before);
  },
});
