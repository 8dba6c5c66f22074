import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, codecsFor, records } from '../../testkit/records/batches.ts';
import { expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';

const partitions = [0, 1] as const;

export default defineCase({
  id: 'log/restarted',
  why: 'After a clean stop all records are served and the next append continues at the log end offset.',
  checks: ['LOG-012'],
  needs: ['restart'],
  destructive: true,
  sharesFaults: true,
  minEvidence: { records: 26 },

  async run(context) {
    const { client, cluster, evidence, topicName } = context;
    const topic = topicName();
    await createInSeveralSegments(context, topic, 1_024, { partitions: partitions.length });
    const codecs = codecsFor(context);
    const now = await wallClock(client);
    for (const [i, codec] of [...codecs, ...codecs, ...codecs].slice(0, 10).entries()) {
      const content = records(2, now, `${i}-`.padEnd(300, 'x')).map((record) => ({
        ...record,
        key: i % 2 === 0 ? null : `key ${i}`,
        headers: [{ key: 'h', value: i % 3 === 0 ? null : `header ${i}` }],
      }));
      await client.store(topic, 0, batch(content, { codec }));
      if (i < 3) await client.store(topic, 1, batch(content, { codec: 'none' }));
    }
    const before = [await readAllRecords(context, topic, 0), await readAllRecords(context, topic, 1)];
    evidence('records', before.flat().length);

    const leaders = new Set<number>();
    for (const partition of partitions) leaders.add(await client.leaderOf(topic, partition));
    for (const leader of leaders) await cluster.restart(leader, 'clean');
    await context.eachRequiredExample(partitions, async (partition) => {
      await expectLogUnchanged(context, 'LOG-012', topic, before[partition]!, partition);
    });
  },
});
