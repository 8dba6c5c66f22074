import { defineCase } from '../../case.ts';
import { patienceFor } from '../../testkit/cluster/patience.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { rowsOf, Table } from '../../testkit/records/compacted-topic.ts';
import { special } from '../../testkit/records/list-offsets.ts';

const hourMs = 3_600_000n;
const pollMs = 200;

export default defineCase({
  id: 'compaction/compact-and-delete',
  why: 'Retention deletes old records of such a topic even if they are the last of their key.',
  checks: ['CMP-024'],
  waitsFor: ['compaction', 'retention'],
  minEvidence: { deleted: 20, cleaned: 20 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const configs = { 'cleanup.policy': 'compact,delete', 'retention.ms': String(hourMs) };
    const table = await Table.create(context, topicName(), configs);
    const now = await wallClock(client);
    const old = Array.from({ length: 20 }, (_, at) => ({
      key: `old${at}`,
      value: 'o'.repeat(150),
      timestamp: now - 3n * hourMs,
    }));
    await table.sendRecords(old);
    await table.close(now - 3n * hourMs);
    const start = BigInt(table.sent.length);
    await table.send(rowsOf(40, 2, 'young'));
    await table.close();
    const wanted = table.survivors.filter(({ offset }) => offset >= start).map(({ offset }) => offset);
    for (let leftMs = patienceFor(cluster.waits.retentionMs); leftMs > 0; leftMs -= pollMs) {
      if ((await client.listOffset(table.topic, 0, special.earliest)).offset >= start) break;
      await client.sleep(pollMs);
    }
    const earliest = (await client.listOffset(table.topic, 0, special.earliest)).offset;
    expect('CMP-024', earliest, 'log start offset after the old records were deleted').equals(start).orStop();
    evidence('deleted', old.length);
    let found: bigint[] = [];
    for (let leftMs = patienceFor(cluster.waits.compactionMs); leftMs > 0; leftMs -= pollMs) {
      found = (await client.fetchAll(table.topic, 0, start)).flatMap(({ records }) =>
        records.map(({ offset }) => offset),
      );
      if (found.length <= wanted.length) break;
      await client.sleep(pollMs);
    }
    expect('CMP-024', found, 'remaining offsets of the young rows').equals(wanted);
    evidence('cleaned', table.sent.length - Number(start) - found.length);
  },
});
