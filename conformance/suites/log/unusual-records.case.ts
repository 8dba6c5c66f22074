import { defineCase } from '../../case.ts';
import { contents } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { keptAtAnyTime, lookUpEachRow, storeUnusual } from '../../testkit/records/unusual-records.ts';

export default defineCase({
  id: 'log/unusual-records',
  why: 'Recovery must not take a record of an unusual length or time for a torn write.',
  checks: ['RCV-001', 'LOF-003'],
  needs: ['restart', 'kill'],
  destructive: true,
  sharesFaults: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    const configs = { ...keptAtAnyTime.configs, 'flush.messages': '1' };
    await client.createTopic(topic, { ...keptAtAnyTime, configs });
    const rows = await storeUnusual(context, topic);

    await cluster.restart(await client.leaderOf(topic), 'kill');
    await untilServed(client, topic);
    const found = contents(await client.fetchAll(topic, 0));
    expect('RCV-001', found, 'records after a kill', 'log').equals(rows.flat());
    await lookUpEachRow(context, topic, rows, 'after a kill');
  },
});
