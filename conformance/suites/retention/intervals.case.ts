import { type CaseContext, defineCase } from '../../case.ts';
import { listDirectory } from '../../testkit/files/partition-directory.ts';
import { createForRetention, dayMs, earliestOffset, produceAged } from '../../testkit/records/retention.ts';

const [intervalMs, delayMs] = [4_000, 3_000];

/** Writes an expired segment, and returns the last time before its deletion and the first after it. */
async function expire(context: CaseContext, topic: string): Promise<{ beforeMs: number; afterMs: number }> {
  const { client, expect } = context;
  let beforeMs = (await client.now()).monotonicMs;
  await produceAged(context, topic, [2n * dayMs, 0n]);
  const look = async (): Promise<bigint> => {
    const { monotonicMs } = await client.now();
    const start = await earliestOffset(context, topic);
    if (start === 0n) beforeMs = monotonicMs;
    return start;
  };
  expect('RET-013', await client.eventually(look, (start) => start > 0n), `earliest offset of ${topic}`)
    .equals(1n)
    .orStop();
  return { beforeMs, afterMs: (await client.now()).monotonicMs };
}

export default defineCase({
  id: 'retention/intervals',
  why: 'Each retention check covers all logs. The files of a deleted topic are removed after a short delay, freeing disk space.',
  checks: ['RET-013', 'LOG-019'],
  since: '3.9',
  needs: ['config', 'dataDir'],
  apis: { DeleteTopics: 0 },
  config: {
    'log.retention.check.interval.ms': String(intervalMs),
    'log.segment.delete.delay.ms': String(delayMs),
    'log.initial.task.delay.ms': '0',
  },

  async run(context) {
    // Let a segment expire in one topic and then in another. Two different retention checks delete them, so
    // the time between them shows the interval. Then delete a topic, whose directory must stay for the delay.
    const { client, cluster, expect, topicName } = context;
    const [first, second] = [topicName('first'), topicName('second')];
    const configs = { 'retention.ms': String(dayMs), 'file.delete.delay.ms': String(delayMs) };
    await createForRetention(context, first, configs);
    const { beforeMs } = await expire(context, first);
    // The check that has deleted from the first topic may still run, and would also find a topic that existed
    // when it began.
    await createForRetention(context, second, configs);
    const { afterMs } = await expire(context, second);
    // A check that was late is followed sooner by the next one.
    expect('RET-013', afterMs - beforeMs, 'milliseconds between two checks', 'duration').atLeast(
      intervalMs / 4,
    );

    const askedMs = (await client.now()).monotonicMs;
    await client.deleteTopic(first);
    const look = async () =>
      (await listDirectory(cluster.disk(cluster.nodes[0]!), '.')).filter((name) =>
        name.startsWith(`${first}-0`),
      );
    expect(
      'LOG-019',
      await client.eventually(look, ({ length }) => length === 0),
      'directories of the deleted topic',
    ).equals([]);
    const keptMs = (await client.now()).monotonicMs - askedMs;
    expect('LOG-019', keptMs, 'milliseconds until they were removed', 'duration').atLeast(0.9 * delayMs);
  },
});
