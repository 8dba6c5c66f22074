import { defineCase } from '../../case.ts';
import { CompactedTopic, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'compaction/last-value-stays',
  why: 'After cleaning, the last record of every key is still there, unchanged and at its offset.',
  checks: ['CMP-001', 'CMP-002', 'CMP-019'],
  waitsFor: ['compaction'],
  minEvidence: { rounds: 3, removed: 100 },

  async run(context) {
    const { client, expect, evidence, topicName } = context;
    const table = await CompactedTopic.create(context, topicName());
    for (let round = 1; round <= 3; round++) {
      for (let at = 0; at < 8; at++) await table.send(keyedRows(10, 7 + at, `${round}.${at}`));
      await table.send([
        [`gone${round}`, 'here'],
        [`k${round}`, null],
      ]);
      await table.send([[`gone${round}`, null]]);
      await table.closeSegment();
      const end = BigInt(table.sent.length);
      await table.expectCleaned('CMP-019', `remaining offsets after round ${round}`, `after round ${round}`);
      const after = await client.fetch(table.topic, 0, end, { maxWaitMs: 0 });
      for (const field of ['highWatermark', 'lastStableOffset'] as const)
        expect('CMP-002', after[field], `${field} after round ${round}`).equals(end);
      const ends = [
        await client.listOffset(table.topic, 0, offsetSpec.earliest),
        await client.listOffset(table.topic, 0, offsetSpec.latest),
      ];
      expect(
        'CMP-002',
        ends.map(({ offset }) => offset),
        `log start and log end offset after round ${round}`,
      ).equals([0n, end]);
      evidence('rounds');
    }
    evidence('removed', table.sent.length - table.survivors.length);
  },
});
