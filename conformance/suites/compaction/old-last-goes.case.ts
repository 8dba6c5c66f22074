import { defineCase } from '../../case.ts';
import {
  joinPieces,
  plainMessages,
  plantSegments,
  recordsOfPieces,
} from '../../testkit/files/legacy-segments.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import {
  CompactedTopic,
  keyedRows,
  recordOffsets,
  segmentBytes,
} from '../../testkit/records/compacted-topic.ts';

export default defineCase({
  id: 'compaction/old-last-goes',
  why: 'Formats 0 and 1 have no empty batch that could preserve the last offset of a cleaning round.',
  checks: ['CMP-030', 'CMP-001', 'CMP-002'],
  needs: ['dataDir', 'restart'],
  waitsFor: ['compaction'],
  axes: { magic: [0, 1] },
  destructive: true,
  minEvidence: { rounds: 2 },

  async run(context) {
    // Put a segment of format 0 or 1 on disk whose last message has no key, so that the cleaner would remove
    // it. The broker may clean this log or leave it alone, but must keep the last values and go on cleaning a
    // second topic.
    const { axis, client, expect, evidence, topicName } = context;
    const table = await CompactedTopic.create(context, topicName());
    const control = await CompactedTopic.create(context, topicName('control'));
    const timestamp = await wallClock(client);
    const specs = [
      { key: 'x', value: 'old', timestamp },
      { key: 'x', value: 'x'.repeat(segmentBytes - 300), timestamp },
      { key: null, value: 'nameless', timestamp },
    ];
    const piece = plainMessages(axis.magic === 0 ? 0 : 1, specs, 0n);
    table.sent.push(...recordsOfPieces([piece]));
    await plantSegments(context, 'clean', new Map([[table.topic, joinPieces([piece])]]));
    await table.closeSegment();
    // This log is dirtier than the second topic, so the cleaner takes it before that topic's second round.
    for (let round = 0; round < 2; round++) {
      await control.cleanRound('CMP-030', keyedRows(20, 2, round), 'remaining offsets in the control topic');
      evidence('rounds');
    }
    const batches = await table.read();
    const found = recordOffsets(batches);
    const all = table.sent.map(({ offset }) => offset);
    const survivors = table.survivingOffsets;
    expect('CMP-030', found, 'remaining offsets', 'cleaned-log').oneOf([survivors, all], 'AMB-CMP-2');
    table.expectWhole(batches, 'of the log that ends in an old message');
    await client.expectAlive();
  },
});
