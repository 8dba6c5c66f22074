import { defineCase } from '../../case.ts';
import { refusesToStart } from '../../testkit/admin/log-dirs.ts';

/** A valid server.properties in which settings that limit each other are as close as they may be. */
const closest = {
  'replica.fetch.wait.max.ms': 20_000,
  'replica.socket.timeout.ms': 20_000,
  'replica.lag.time.max.ms': 20_000,
  'socket.request.max.bytes': 50_000_000,
  'queued.max.request.bytes': 50_000_000,
  'connections.max.idle.ms': 600_000,
  'connection.failed.authentication.delay.ms': 599_999,
  'log.retention.minutes': 1,
  'log.retention.hours': 0,
  'offsets.topic.replication.factor': 1,
};

const unlimited = { ...closest, 'queued.max.request.bytes': 0, 'connections.max.idle.ms': -1 };

/** Each of these changes goes just beyond a limit, so the broker must refuse to start. */
const beyond: readonly (readonly [keyof typeof closest, number])[] = [
  ['replica.socket.timeout.ms', 19_999],
  ['replica.lag.time.max.ms', 19_999],
  ['queued.max.request.bytes', 49_999_999],
  ['connection.failed.authentication.delay.ms', 600_000],
  ['log.retention.minutes', 0],
  ['offsets.topic.replication.factor', 32_768],
];

const fileOf = (settings: Readonly<Record<string, number>>): Record<string, string> =>
  Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)]));

export default defineCase({
  id: 'config/file-limits',
  why: 'Settings that contradict each other are detected at startup, not when followers begin to time out.',
  checks: ['CFG-043'],
  since: '3.9',
  needs: ['config', 'restart'],
  destructive: true,

  async run({ client, cluster, expect, eachExample }) {
    const [node] = cluster.nodes as [number];
    await cluster.stop(node, 'clean');
    for (const [name, value] of beyond) {
      const refused = await refusesToStart(cluster, node, fileOf({ ...closest, [name]: value }));
      expect('CFG-043', refused, `the start with ${name}=${value} is refused`).equals(true);
      if (!refused) await cluster.stop(node, 'clean');
    }
    await eachExample(
      Object.entries({ 'at their limits': closest, 'without limits': unlimited }),
      async ([what, file]) => {
        const refused = await refusesToStart(cluster, node, fileOf(file));
        expect('CFG-043', refused, `the start with settings ${what} is refused`).equals(false).orStop();
        await client.expectAlive();
        await cluster.stop(node, 'clean');
      },
    );
  },
});
