import { defineCase } from '../../case.ts';
import { CompactedTopic, keyedRows, type Row } from '../../testkit/records/compacted-topic.ts';
import { offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';
import type { ParsedBatch } from '../../wire/batch.ts';

const kills = 3;
/** Large enough that the cleaner needs several reads for a segment. */
const segmentBytes = 400_000;
const grown = ([key, value]: Row): Row => [key, value!.padEnd(1_500, '.')];

export default defineCase({
  id: 'compaction/killed',
  why: `A crash during cleaning leaves old and new segment files, of which recovery has to use exactly one set.`,
  checks: ['CMP-010', 'CMP-001', 'CMP-002', 'CMP-019'],
  needs: ['restart', 'kill'],
  waitsFor: ['compaction'],
  // The cleaner is so slow that every kill interrupts it.
  optionalConfig: { 'log.cleaner.io.max.bytes.per.second': '600000' },
  destructive: true,
  minEvidence: { kills },

  async run(context) {
    // Interrupt a cleaning with three kills and one clean stop. After each restart the log has the last value
    // of every key, and no record twice. In the end it is fully cleaned.
    const { client, cluster, expect, evidence, random, topicName } = context;
    const configs = { 'flush.messages': '1', 'file.delete.delay.ms': '500' };
    const table = await CompactedTopic.create(context, topicName(), configs, segmentBytes);
    const expectKept = (batches: readonly ParsedBatch[], when: string): bigint[] => {
      table.expectWhole(batches, when);
      const offsets = batches.flatMap(({ records }) => records.map(({ offset }) => offset));
      const found = new Set(offsets);
      expect('CMP-010', offsets.length, `records ${when}, each counted once`, 'records').equals(found.size);
      const lost = table.survivingOffsets.filter((offset) => !found.has(offset));
      expect('CMP-010', lost, `lost offsets ${when} that cleaning had to keep`, 'lost-records').equals([]);
      return offsets;
    };
    // A clean stop interrupts the last cleaning, which must not count as done either.
    for (let kill = 1; kill <= kills + 1; kill++) {
      const how = kill <= kills ? 'kill' : 'clean';
      for (let at = 0; at < 7; at++) {
        const lasting = keyedRows(30, 29, kill, `${kill}.${at}-`);
        await table.send([...lasting, ...keyedRows(30, 3 + at, `${kill}.${at}`)].map(grown));
      }
      await table.closeSegment();
      // The cleaner first reads the keys, and writes only then. A longer log takes it longer.
      await client.sleep(how === 'kill' ? 1_000 * kill + 500 + random(1_000) : 1_000);
      await cluster.restart(await client.leaderOf(table.topic), how);
      await untilServed(client, table.topic);
      expectKept(await table.read(), how === 'kill' ? `after kill ${kill}` : 'after a clean stop');
      if (how === 'kill') evidence('kills');
    }
    const end = (await client.listOffset(table.topic, 0, offsetSpec.latest)).offset;
    expect('CMP-010', end, 'log end offset').equals(BigInt(table.sent.length));
    const { length } = table.survivors;
    const remaining = expectKept(await table.readUntil((found) => found.length <= length), 'in the end');
    expect('CMP-019', remaining.length, 'remaining records in the end', 'cleaned-log').atMost(length);
  },
});
