import { defineCase } from '../../case.ts';
import { backgroundTimeoutMs } from '../../testkit/cluster/background-timeout.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { sizedBatch } from '../../testkit/records/batches.ts';
import { earliestOffset } from '../../testkit/records/retention.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';
import { anyTimestampSettings, roomForAnyRow, storeUnusual } from '../../testkit/records/unusual-records.ts';

/** The limits that do not depend on the timestamps of the producer. */
const limits = [
  ['RET-001.1', 'append-time', { 'message.timestamp.type': 'LogAppendTime', 'retention.ms': '1000' }],
  ['RET-002', 'size', { 'retention.bytes': String(roomForAnyRow / 2), 'retention.ms': '-1' }],
] as const;

export default defineCase({
  id: 'retention/unusual-records',
  why: 'One producer with a wrong clock must not keep its segment, and all later ones, on the disk.',
  checks: ['RET-001', 'RET-002'],
  waitsFor: ['retention'],

  async run(context) {
    // Store batches with extreme timestamps, and close their segment with one large batch. Retention by
    // append time or by size must delete them all.
    const { client, cluster, expect, topicName } = context;
    await context.eachExample(limits, async ([id, name, limit]) => {
      const topic = topicName(name);
      const segmentBytes = await createInSeveralSegments(context, topic, roomForAnyRow, {
        configs: { 'cleanup.policy': 'delete', ...limit },
        optionalConfigs: anyTimestampSettings,
      });
      await storeUnusual(context, topic);
      const { baseOffset } = await client.store(topic, 0, sizedBatch(segmentBytes, await wallClock(client)));

      const start = await client.eventually(
        () => earliestOffset(context, topic),
        (offset) => offset >= baseOffset,
        { timeoutMs: 1_000 + backgroundTimeoutMs(cluster.waits.retentionMs), intervalMs: 250 },
      );
      expect(id, start, `earliest offset after retention by ${name}`, 'log-start').atLeast(baseOffset);
    });
  },
});
