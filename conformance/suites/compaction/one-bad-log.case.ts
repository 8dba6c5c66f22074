import { defineCase } from '../../case.ts';
import { readSegments } from '../../testkit/files/partition-directory.ts';
import { CompactedTopic, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { requireBackgroundWork } from '../../testkit/records/control-topics.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

/** Where the records of a batch begin: a length that no record has makes the batch unreadable. */
const recordsAt = 61;

export default defineCase({
  id: 'compaction/one-bad-log',
  why: `In old releases one damaged batch ended the cleaner thread, which went unnoticed until the disks were
    full.`,
  checks: ['CMP-022'],
  needs: ['dataDir', 'restart'],
  since: '2.0',
  waitsFor: ['compaction'],
  destructive: true,
  minEvidence: { damaged: 1 },

  async run(context) {
    // Damage a batch of one log while the broker is stopped. The cleaner leaves that log as it is, and keeps
    // cleaning another.
    const { client, cluster, expect, evidence, topicName } = context;
    const node = cluster.nodes[0]!;
    // Make sure now that the subject compacts at all. Later the damaged log could stop its cleaner.
    await requireBackgroundWork(context, 'compaction');
    // min.compaction.lag.ms prevents that a log is cleaned before it is damaged.
    const late = { 'min.compaction.lag.ms': '5000' };
    const bad = await CompactedTopic.create(context, topicName('bad'), late);
    const good = await CompactedTopic.create(context, topicName('good'), late);
    for (let at = 0; at < 4; at++) await bad.send(keyedRows(20, 4, at));
    for (let at = 0; at < 4; at++) await good.send(keyedRows(20, 4, at));
    await bad.closeSegment();
    await good.closeSegment();
    const first = `${bad.topic}-0/${'0'.repeat(20)}.log`;
    await cluster.restart(node, 'clean', async (disk) => {
      const bytes = (await disk.read(first)).slice();
      bytes.set([0x7e, 0x7e], recordsAt);
      await disk.write(first, bytes);
      evidence('damaged');
    });
    await untilServed(client, good.topic);
    const disk = cluster.disk(node);
    const before = await readSegments(disk, bad.topic);
    await good.expectCleaned('CMP-022', 'remaining offsets of the valid log');
    await good.cleanRound(
      'CMP-022',
      keyedRows(40, 2, 'more'),
      'remaining offsets of the valid log, a round later',
    );
    const closed = (await readSegments(disk, bad.topic)).map(({ base, sizeBytes }) => [base, sizeBytes]);
    expect('CMP-022', closed, 'bases and sizes of the segments of the damaged log', 'other').equals(
      before.map(({ base, sizeBytes }) => [base, sizeBytes]),
    );
    await client.expectAlive();
  },
});
