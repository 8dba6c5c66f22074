import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { BROKER, changeConfigs, describeConfigs, SET, waitForConfig } from '../../testkit/admin/configs.ts';

const name = 'log.cleaner.dedupe.buffer.size';
/** Enough for one cleaner thread and not for four. */
const stored = '3145728';
const fromFile = '134217728';

export default defineCase({
  id: 'config/stored-and-refused',
  why: 'A stored dynamic configuration that no longer fits server.properties must not prevent startup.',
  checks: ['CFG-032'],
  apis: { IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  needs: ['config', 'restart'],
  destructive: true,

  async run({ client, cluster, expect, topicName }) {
    // Store a dynamic size for the buffer of the cleaner. Then restart with four cleaner threads, for which
    // it is too small. The broker must start, and use the size from server.properties.
    const [node] = cluster.nodes;
    for (const resource of ['', String(node)]) {
      const codes = await changeConfigs(client, [[BROKER, resource, [[name, SET, stored]]]]);
      expect('CFG-032', codes, `error codes for broker "${resource}"`, 'error').equals([NONE]).orStop();
    }
    await waitForConfig(client, 'CFG-017', [BROKER, String(node), name], stored);
    await cluster.stop(node!, 'clean');
    await cluster.start(node!, { 'log.cleaner.threads': '4', [name]: fromFile });
    await client.createTopic(topicName());
    const entry = (await describeConfigs(client, BROKER, String(node), [name])).get(name);
    expect('CFG-032', entry?.value, name).equals(fromFile);
  },
});
