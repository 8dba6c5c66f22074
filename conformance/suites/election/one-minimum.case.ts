import { defineCase } from '../../case.ts';
import { BROKER, changeConfigs, DELETE, SET } from '../../testkit/admin/configs.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';

const name = 'min.insync.replicas';

export default defineCase({
  id: 'election/one-minimum',
  why: 'The controller and the leaders must agree on when the high watermark stops advancing.',
  checks: ['ELE-018'],
  nodes: 3,
  apis: { IncrementalAlterConfigs: 0 },
  destructive: true,

  async run(context) {
    const { client, cluster, expect } = context;
    await independently(context, async () => {
      const [ofOne] = await changeConfigs(client, [[BROKER, String(cluster.nodes[0]), [[name, SET, '1']]]]);
      expect('ELE-018', ofOne, 'error code of a value for one broker').isError('INVALID_CONFIG');
    });
    const [ofAll] = await changeConfigs(client, [[BROKER, '', [[name, DELETE, null]]]]);
    expect('ELE-018', ofAll, 'error code of the removal of the default').isError('INVALID_CONFIG');
  },
});
