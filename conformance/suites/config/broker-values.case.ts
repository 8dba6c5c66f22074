import { defineCase } from '../../case.ts';
import {
  APPEND,
  BROKER,
  type Change,
  changeConfigs,
  DELETE,
  describeConfigs,
  SET,
  untilConfigValue,
  waitForConfig,
} from '../../testkit/admin/configs.ts';

const threads = 'num.io.threads';
const cleaners = 'log.cleaner.threads';

export default defineCase({
  id: 'config/broker-values',
  why: 'An invalid value must not stop a running broker.',
  checks: ['CFG-024', 'CFG-025'],
  apis: { IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  // The case changes settings, so it runs only on a broker that ktck has started.
  needs: ['config'],
  destructive: true,

  async run({ client, cluster, expect, eachExample }) {
    const node = String(cluster.nodes[0]);
    const change = async (line: Change): Promise<unknown> =>
      (await changeConfigs(client, [[BROKER, node, [line]]]))[0];
    const bad: readonly (readonly [Change, string])[] = [
      [['log.cleaner.backoff.ms', SET, 'soon'], 'INVALID_REQUEST'],
      [['message.max.bytes', SET, '-5'], 'INVALID_REQUEST'],
      [['compression.type', SET, 'rar'], 'INVALID_REQUEST'],
      [[threads, APPEND, '5'], 'INVALID_CONFIG'],
    ];
    await eachExample(bad, async ([line, error]) => {
      expect('CFG-024', await change(line), line.join(' ')).isError(error);
    });
    // One change may at most double or halve a number of threads.
    const current = Number((await describeConfigs(client, BROKER, node, [threads])).get(threads)?.value);
    expect('CFG-025', current, 'number of threads').atLeast(2);
    await eachExample([2 * current + 1, Math.trunc(current / 2) - 1], async (count) => {
      expect('CFG-025', await change([threads, SET, String(count)]), `from ${current} to ${count}`).isError(
        'INVALID_REQUEST',
      );
    });
    const cleaning = Number((await describeConfigs(client, BROKER, node, [cleaners])).get(cleaners)?.value);
    await eachExample([0, 2 * cleaning + 1], async (count) => {
      const what = `${cleaners} from ${cleaning} to ${count}`;
      expect('CFG-025', await change([cleaners, SET, String(count)]), what).isError('INVALID_REQUEST');
    });
    expect('CFG-025', await change([threads, SET, String(current + 1)]), 'adding one thread').equals(0);
    const now = await untilConfigValue(client, [BROKER, node, threads], String(current + 1));
    expect('CFG-025', now, 'effective number of threads').equals(String(current + 1));
    await change([threads, DELETE, null]);
    await waitForConfig(client, 'CFG-017', [BROKER, node, threads], String(current));
    await client.expectAlive();
  },
});
