import { defineCase } from '../../case.ts';
import { readSegments } from '../../testkit/files/partition-directory.ts';
import { CompactedTopic, keyedRows, segmentBytes } from '../../testkit/records/compacted-topic.ts';

export default defineCase({
  id: 'compaction/put-together',
  why: 'Each cleaning makes segments smaller, so small adjacent segments are merged.',
  checks: ['CMP-023', 'CMP-001', 'CMP-002'],
  needs: ['dataDir'],
  waitsFor: ['compaction'],
  minEvidence: { rounds: 4 },

  async run(context) {
    // Write 320 records with six keys and have them cleaned, four times. The nearly empty segments must be
    // merged, but not beyond segment.bytes.
    const { cluster, expect, evidence, topicName } = context;
    const log = await CompactedTopic.create(context, topicName());
    for (let round = 1; round <= 4; round++) {
      for (let at = 0; at < 8; at++) await log.send(keyedRows(40, 3, `${round}.${at}`, `r${at % 2}-`));
      await log.closeSegment();
      const batches = await log.expectCleaned('CMP-023', `remaining offsets after round ${round}`);
      log.expectWhole(batches, `after round ${round}`);
      evidence('rounds');
    }
    const segments = await readSegments(cluster.disk(cluster.nodes[0]!), log.topic);
    const closed = segments.slice(0, -1);
    expect('CMP-023', closed[0]?.base, 'base of the first segment').equals(0n);
    // Segments of the last round may remain separate; those of the three rounds before must have been merged.
    const early = closed.filter(({ base }) => base < log.closedBelow - 321n);
    expect('CMP-023', early.length, 'segments with the remaining records of the earlier rounds').atMost(3);
    const largest = Math.max(...closed.map(({ sizeBytes }) => sizeBytes));
    expect('CMP-023', largest, 'size of the largest segment').atMost(segmentBytes);
  },
});
