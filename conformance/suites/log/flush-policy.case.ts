import { defineCase } from '../../case.ts';
import { checkpointRows, readText, recoveryPointFile } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/** Topic configurations, and the expected recovery point after five records in one batch and two more. */
const logs: readonly (readonly [string, Readonly<Record<string, string>>, number])[] = [
  ['count', { 'flush.messages': '5' }, 5],
  ['time', { 'flush.ms': '200' }, 7],
  ['twice', { 'flush.messages': '2' }, 7],
  ['one-missing', { 'flush.messages': '3' }, 5],
  ['later', { 'flush.ms': '3600000' }, 0],
  ['never', {}, 0],
];

export default defineCase({
  id: 'log/flush-policy',
  why: 'flush.messages and flush.ms determine how far the recovery point advances.',
  checks: ['LOG-015'],
  needs: ['config', 'dataDir'],
  config: {
    'log.flush.offset.checkpoint.interval.ms': '200',
    'log.flush.scheduler.interval.ms': '100',
    'log.initial.task.delay.ms': '200',
  },
  minEvidence: { logs: 3 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const disk = cluster.disk(cluster.nodes[0]!);
    const pointsOf = async (): Promise<(number | undefined)[]> => {
      const rows = checkpointRows(await readText(disk, recoveryPointFile), 3) ?? [];
      return logs.map(([name]) => {
        const row = rows.find(([topic]) => topic === topicName(name));
        return row === undefined ? undefined : Number(row[2]);
      });
    };
    for (const [name, configs] of logs) {
      await client.createTopic(topicName(name), {
        configs: { 'flush.ms': '9223372036854775807', ...configs },
      });
      await client.store(topicName(name), 0, batch(records(5, await wallClock(client))));
      await client.store(topicName(name), 0, batch(records(2, await wallClock(client))));
    }
    const wanted = logs.map(([, , point]) => point);
    await client.within(60_000, pointsOf, (points) => String(points) === String(wanted), { intervalMs: 200 });
    const found = await pointsOf();
    for (const [at, [name, configs, point]] of logs.entries()) {
      expect('LOG-015', found[at], `recovery point of ${name} with ${JSON.stringify(configs)}`).equals(point);
      evidence('logs');
    }
  },
});
