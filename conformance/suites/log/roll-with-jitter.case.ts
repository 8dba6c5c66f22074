import { defineCase } from '../../case.ts';
import { baseOffsetsOf } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps } from '../../testkit/records/list-offsets.ts';

const [segmentMs, jitterMs] = [3_600_000n, 600_000n];
const partitions = 8;

export default defineCase({
  id: 'log/roll-with-jitter',
  why: 'Partitions of a topic should not all roll at the same time, and none later than segment.ms.',
  checks: ['LOG-016'],
  needs: ['dataDir'],
  minEvidence: { logs: 8 },

  async run(context) {
    // A record at segment.ms minus the jitter must roll no segment, and one after segment.ms must roll each.
    // One just before segment.ms must roll at least one of the partitions.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    const configs = { 'segment.ms': String(segmentMs), 'segment.jitter.ms': String(jitterMs) };
    await client.createTopic(topic, { partitions, configs });
    const first = (await wallClock(client)) - 6n * segmentMs;

    for (let partition = 0; partition < partitions; partition++) {
      for (const afterMs of [0n, segmentMs - jitterMs, segmentMs + 1n]) {
        await client.store(topic, partition, batchWithTimestamps([first + afterMs]));
      }
      const bases = await baseOffsetsOf(context, topic, partition);
      expect(
        'LOG-016',
        bases,
        `base offsets of partition ${partition}, whose last record comes after segment.ms`,
      ).equals([0n, 2n]);
      evidence('logs');
    }

    let rolled = 0;
    for (let partition = 0; partition < partitions; partition++) {
      await client.store(topic, partition, batchWithTimestamps([first + 2n * segmentMs]));
      rolled += (await baseOffsetsOf(context, topic, partition)).length - 2;
    }
    expect('LOG-016', rolled, 'partitions that roll 1 ms before segment.ms').atLeast(1);
  },
});
