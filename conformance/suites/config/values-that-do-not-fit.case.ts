import { defineCase } from '../../case.ts';
import { BROKER, type Change, changeConfigs, describeConfigs, SET } from '../../testkit/admin/configs.ts';

const changes: readonly Change[] = [
  ['log.cleaner.dedupe.buffer.size', SET, '1048576'],
  ['log.retention.ms', SET, '0'],
  ['max.connections.per.ip', SET, '0'],
];

export default defineCase({
  id: 'config/values-that-do-not-fit',
  why: 'Each value is valid alone; together they would stop the cleaner, the logs or the clients.',
  checks: ['CFG-029'],
  apis: { IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  // No harmful setting is tried on a broker that ktck did not start.
  needs: ['config'],
  axes: { resource: ['one broker', 'all brokers'] },
  minEvidence: { refused: changes.length },

  async run({ client, cluster, expect, evidence, axis, eachExample }) {
    const node = String(cluster.nodes[0]);
    const resource = axis.resource === 'all brokers' ? '' : node;
    await eachExample(changes, async (change) => {
      const [name] = change;
      const value = async (): Promise<unknown> =>
        (await describeConfigs(client, BROKER, node, [name])).get(name)?.value;
      const before = await value();
      const [code] = await changeConfigs(client, [[BROKER, resource, [change]]]);
      expect('CFG-029', code, change.join(' ')).isError('INVALID_REQUEST');
      expect('CFG-029', await value(), `${name} afterwards`).equals(before);
      evidence('refused');
    });
    await client.expectAlive();
  },
});
