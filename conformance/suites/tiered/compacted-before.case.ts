import { defineCase } from '../../case.ts';
import { backgroundTimeoutMs } from '../../testkit/cluster/background-timeout.ts';
import { expectRows, recordRows } from '../../testkit/tiered/rows.ts';
import {
  hasLocalRetention,
  localRetentionBytes,
  tieredConfigs,
  tieringPauses,
} from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

/**
 * The offsets that compaction removes, because record 20 has their key. Segments have five records, so the
 * gaps are inside a segment, at the start of one, and at the ends of all that become remote.
 */
const replaced = [4, 6, 9, 10, 14, 19];
const keyOf = (index: number): string => (replaced.includes(index) || index === 20 ? 'same' : `k${index}`);

export default defineCase({
  id: 'tiered/compacted-before',
  why: 'A consumer whose position is in a gap at the end of a remote segment must make progress.',
  checks: ['TIR-027', 'TIR-031'],
  since: '3.9',
  needs: ['remote'],
  apis: { IncrementalAlterConfigs: 0, ListOffsets: 1 },
  waitsFor: ['compaction'],

  async run(context) {
    // Compact an ordinary topic, and then make it tiered. A Fetch or a lookup by time that aims at a removed
    // record must continue with the next remaining one.
    const { client, cluster, expect, untestable } = context;
    const topic = await TieredTopic.create(context, { tiering: 'off' });
    await topic.write(28, { keyOf });
    await topic.change({ 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' });
    const isReplaced = ({ offset }: { readonly offset: bigint }): boolean =>
      replaced.includes(Number(offset));
    const patienceMs = backgroundTimeoutMs(cluster.waits.compactionMs);
    const compacted = await client.within(
      patienceMs,
      async () => recordRows(await client.fetchAll(topic.name, 0)),
      (rows) => !rows.some(isReplaced),
      tieringPauses,
    );
    if (compacted.some(isReplaced))
      untestable(`the subject did not compact the topic within ${patienceMs / 1000} s`);

    const twoSegments = hasLocalRetention(context) && { [localRetentionBytes]: String(8 * topic.batchBytes) };
    await topic.change({ 'cleanup.policy': 'delete', ...tieredConfigs(context), ...twoSegments });
    await topic.untilRemote(20n);
    await context.eachExample(replaced.map(BigInt), async (offset) => {
      const left = topic.written(offset).filter((row) => !isReplaced(row));
      expectRows(
        context,
        'TIR-027',
        `the records from the removed offset ${offset} on`,
        await topic.read(offset),
        left,
      ).orStop();
      const found = await topic.offset(topic.timestampOf(Number(offset)));
      expect('TIR-031', found, `offset for the time of the removed record ${offset}`).equals(left[0]?.offset);
    });
    const remaining = topic.written().filter((row) => !isReplaced(row));
    await context.eachExample([1, topic.batchBytes, 2 * topic.batchBytes], async (partitionMaxBytes) => {
      const rows = await topic.read(0n, { partitionMaxBytes });
      expectRows(
        context,
        'TIR-027',
        `the records with partition_max_bytes ${partitionMaxBytes}`,
        rows,
        remaining,
      );
    });
  },
});
