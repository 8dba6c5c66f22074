import { defineCase } from '../../case.ts';
import { refusesToStart } from '../../testkit/admin/log-dirs.ts';

const selector = (name: string) => ({ 'replica.selector.class': name });

export default defineCase({
  id: 'config/unknown-selector',
  why: 'A mistyped name would otherwise silently send all consumers to the leaders.',
  checks: ['CFG-035'],
  needs: ['config', 'restart'],
  destructive: true,

  async run({ client, cluster, expect }) {
    const [node] = cluster.nodes as [number];
    await cluster.stop(node, 'clean');
    for (const name of ['org.example.NoSuchSelector', 'RackAwareReplicaSelector']) {
      const refused = await refusesToStart(cluster, node, selector(name));
      expect('CFG-035', refused, `the start with ${name} is refused`).equals(true);
      if (!refused) await cluster.stop(node, 'clean');
    }
    await cluster.start(node, selector('org.apache.kafka.common.replica.RackAwareReplicaSelector'));
    await client.expectAlive();
  },
});
