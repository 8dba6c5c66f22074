import { defineCase } from '../../case.ts';
import { BROKER, describeConfigs, unusualBrokerSettings } from '../../testkit/admin/configs.ts';

const name = 'super.users';

export default defineCase({
  id: 'config/plug-in-settings',
  why: 'Authorizers and other plug-ins read their settings from the file of the broker.',
  checks: ['CFG-031'],
  apis: { DescribeConfigs: 1 },
  needs: ['config'],
  config: unusualBrokerSettings,

  async run({ client, cluster, expect }) {
    const entries = await describeConfigs(client, BROKER, String(cluster.nodes[0]));
    expect('CFG-031', entries.has(name), `${name} is listed`).equals(true);
  },
});
