import { defineCase } from '../../case.ts';
import { BROKER, changeConfigs, configChangeApis, SET } from '../../testkit/admin/configs.ts';

export default defineCase({
  id: 'config/other-broker',
  why: 'Only the broker itself can validate a value against its configuration file.',
  checks: ['CFG-023'],
  apis: { AlterConfigs: 0, IncrementalAlterConfigs: 0 },
  axes: { api: configChangeApis },

  async run({ client, cluster, expect, axis, eachExample }) {
    await eachExample([String(cluster.nodes[0]! + 1_000), 'first', '-1'], async (name) => {
      const change = [[BROKER, name, [['log.cleaner.backoff.ms', SET, '12345'] as const]] as const];
      const [code] = await changeConfigs(client, change, { api: String(axis.api) });
      expect('CFG-023', code, `broker "${name}"`).isError('INVALID_REQUEST');
    });
    await client.expectAlive();
  },
});
