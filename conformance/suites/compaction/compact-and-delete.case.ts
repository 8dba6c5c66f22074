/**
 * A topic with cleanup.policy=compact,delete has old records with different keys, and new ones that repeat
 * two keys. Retention deletes the old records, and the cleaner compacts the new ones. A second topic exceeds
 * retention.bytes.
 */
import { defineCase } from '../../case.ts';
import { backgroundTimeoutMs } from '../../testkit/cluster/background-timeout.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { CompactedTopic, keyedRows, recordOffsets } from '../../testkit/records/compacted-topic.ts';
import { earliestOffset } from '../../testkit/records/retention.ts';

const hourMs = 3_600_000n;
const intervalMs = 200;

export default defineCase({
  id: 'compaction/compact-and-delete',
  why: 'Retention deletes old records of such a topic even if they are the last of their key.',
  checks: ['CMP-024', 'VAL-001'],
  waitsFor: ['compaction', 'retention'],
  minEvidence: { deleted: 20, cleaned: 20 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const configs = { 'cleanup.policy': 'compact,delete', 'retention.ms': String(hourMs) };
    await context.eachExample([topicName('keyless')], async (topic) => {
      await client.createTopic(topic, { configs });
      const keyless = batch([{ key: null, value: 'v', timestamp: await wallClock(client) }]);
      await expectRefused(context, 'VAL-001', topic, keyless, { what: 'a null key with compact,delete' });
    });

    const table = await CompactedTopic.create(context, topicName(), configs);
    const bySize = await CompactedTopic.create(context, topicName('size'), {
      ...configs,
      'retention.bytes': '1',
    });
    await bySize.send(keyedRows(3, 3, 'last'));
    await bySize.closeSegment();
    const now = await wallClock(client);
    const old = Array.from({ length: 20 }, (_, at) => ({
      key: `old${at}`,
      value: 'o'.repeat(150),
      timestamp: now - 3n * hourMs,
    }));
    await table.sendRecords(old);
    await table.closeSegment(now - 3n * hourMs);
    const start = BigInt(table.sent.length);
    await table.send(keyedRows(40, 2, 'young'));
    await table.closeSegment();
    const wanted = table.survivingOffsets.filter((offset) => offset >= start);

    // Retention deletes by age, and in the second topic by size.
    await client.within(
      backgroundTimeoutMs(cluster.waits.retentionMs),
      () => earliestOffset(context, table.topic),
      (offset) => offset >= start,
      { intervalMs },
    );
    expect(
      'CMP-024',
      await earliestOffset(context, table.topic),
      'log start offset after the old records were deleted',
    )
      .equals(start)
      .orStop();
    evidence('deleted', old.length);
    const kept = await client.eventually(
      () => earliestOffset(context, bySize.topic),
      (offset) => offset >= bySize.closedBelow,
      { timeoutMs: backgroundTimeoutMs(cluster.waits.retentionMs), intervalMs },
    );
    expect('CMP-024', kept, 'log start offset of a log above retention.bytes').atLeast(bySize.closedBelow);

    // The cleaner works on the remaining records.
    const found = await client.eventually(
      async () => recordOffsets(await client.fetchAll(table.topic, 0, start)),
      ({ length }) => length <= wanted.length,
      { timeoutMs: backgroundTimeoutMs(cluster.waits.compactionMs), intervalMs },
    );
    expect('CMP-024', found, 'remaining offsets of the newer records').equals(wanted);
    evidence('cleaned', table.sent.length - Number(start) - found.length);
  },
});
