import { defineCase } from '../../case.ts';
import { powerLosses } from '../../driver/subject/operations.ts';
import { CompactedTopic, dataRecords, keyedRows, type Row } from '../../testkit/records/compacted-topic.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

/** A power loss takes whole blocks of 4 KiB, so the remaining records fill several. */
const segmentBytes = 40_000;
const withLargeValue = ([key, value]: Row): Row => [key, value!.padEnd(1_000, '.')];

export default defineCase({
  id: 'compaction/lost-power',
  why: 'A kill keeps the page cache, so only a power loss shows whether a cleaned segment is flushed before it replaces the old ones.',
  checks: ['CMP-037', 'CMP-019'],
  needs: ['restart', 'kill', 'powerLoss'],
  waitsFor: ['compaction'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const log = await CompactedTopic.create(context, topicName(), { 'flush.messages': '1' }, segmentBytes);
    for (const how of powerLosses) {
      await log.cleanRound(
        'CMP-019',
        keyedRows(30, 20, how, `${how}-`).map(withLargeValue),
        'remaining offsets',
      );
      const leader = await client.leaderOf(log.topic);
      await cluster.stop(leader, 'kill', how);
      await cluster.start(leader);
      await untilServed(client, log.topic);

      const found = new Set(dataRecords(await log.read()).map(({ offset }) => offset));
      const lost = log.survivingOffsets.filter((offset) => !found.has(offset));
      expect('CMP-037', lost, 'offsets that the power loss has taken from the cleaned log', 'lost-records')
        .equals([])
        .orStop();
    }
  },
});
