/**
 * A compacted topic has five different keys, and exceeds both retention.ms and retention.bytes. Its policy
 * lacks `delete`, so all records stay.
 */
import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents } from '../../testkit/records/batches.ts';
import {
  afterRetention,
  agedBatchBytes,
  createForRetention,
  dayMs,
  earliestOffset,
} from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/without-the-policy',
  why: 'In a compacted topic the oldest record can be the current value of its key.',
  checks: ['RET-011'],
  waitsFor: ['retention'],
  minEvidence: { kept: 5 },

  async run(context) {
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    const batchBytes = await agedBatchBytes(context);
    await createForRetention(context, topic, {
      'cleanup.policy': 'compact',
      'retention.ms': String(dayMs),
      'retention.bytes': String(batchBytes),
    });
    const old = (await wallClock(client)) - 2n * dayMs;
    for (let row = 0; row < 5; row++) {
      const record = { key: `row-${row}`, value: 'x'.repeat((batchBytes * 3) / 4), timestamp: old };
      await client.store(topic, 0, batch([record]));
    }
    await afterRetention(context, 'age');
    await afterRetention(context, 'size');
    expect('RET-011', await earliestOffset(context, topic), 'earliest offset', 'log-start').equals(0n);
    const kept = contents(await client.fetchAll(topic, 0));
    expect(
      'RET-011',
      kept.map(({ key }) => key),
      'keys of a compacted topic, all different',
      'log',
    ).equals(['row-0', 'row-1', 'row-2', 'row-3', 'row-4']);
    evidence('kept', kept.length);
  },
});
