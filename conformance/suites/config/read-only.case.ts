import { defineCase } from '../../case.ts';
import {
  BROKER,
  changeConfigs,
  configChangeApis,
  describeConfigs,
  SET,
} from '../../testkit/admin/configs.ts';

const fixed = ['num.partitions', 'log.retention.hours', 'auto.create.topics.enable'];
const open = ['log.retention.ms', 'message.max.bytes'];
const values: Readonly<Record<string, string>> = {
  'num.partitions': '3',
  'log.retention.hours': '100',
  'auto.create.topics.enable': 'false',
};

export default defineCase({
  id: 'config/read-only',
  why: 'A change that is accepted but has no effect until a restart would mislead the operator.',
  checks: ['CFG-005'],
  apis: { AlterConfigs: 0, IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  // A broker that wrongly accepts the change keeps it, so it is tried only on brokers that ktck started.
  needs: ['config'],
  axes: { api: configChangeApis },

  async run({ client, cluster, expect, axis, eachExample }) {
    const node = String(cluster.nodes[0]);
    for (const name of fixed) {
      await eachExample([node, ''], async (resource) => {
        const change = [[BROKER, resource, [[name, SET, values[name]!] as const]] as const];
        const [code] = await changeConfigs(client, change, { api: String(axis.api) });
        expect('CFG-005', code, `${name} of broker "${resource}"`).isError('INVALID_REQUEST');
      });
    }
    const entries = await describeConfigs(client, BROKER, node, [...fixed, ...open]);
    for (const name of fixed) {
      expect('CFG-005', entries.get(name)?.readOnly, `${name} is read-only`).equals(true);
    }
    for (const name of open) {
      expect('CFG-005', entries.get(name)?.readOnly, `${name} is read-only`).equals(false);
    }
  },
});
