import { defineCase } from '../../case.ts';
import { threeDirectories } from '../../testkit/admin/log-dirs.ts';
import { listDirectory } from '../../testkit/files/partition-directory.ts';
import { createWithFourRecords, expectLogUnchanged } from '../../testkit/records/log-contents.ts';

export default defineCase({
  id: 'directories/metadata-apart',
  why: 'The metadata log can have its own log directory.',
  checks: ['DIR-010'],
  needs: ['dataDir', 'restart'],
  config: { ...threeDirectories, 'metadata.log.dir': 'data-3' },
  destructive: true,

  async run(context) {
    const { cluster, expect } = context;
    const [node] = cluster.nodes;
    const { topic, before } = await createWithFourRecords(context);
    for (const how of ['before', 'after'] as const) {
      if (how === 'after') await cluster.restart(node!, 'clean');
      for (const at of [0, 1, 2]) {
        const names = await listDirectory(cluster.disk(node!, at), '.');
        const hasMetadata = names.includes('__cluster_metadata-0');
        expect('DIR-010', hasMetadata, `whether directory ${at} holds the metadata log`).equals(at === 2);
      }
    }
    await expectLogUnchanged(context, 'DIR-010', topic, before);
  },
});
