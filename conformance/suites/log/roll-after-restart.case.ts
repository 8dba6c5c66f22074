import { type CaseContext, defineCase } from '../../case.ts';
import { baseOffsetsOf, createInSmallSegments } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { sizedBatch } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

const [segmentBytes, segmentMs] = [1_024, 3_600_000];

type Batch = readonly [sizeBytes: number, afterMs: number];

interface Row {
  readonly id: 'LOG-004' | 'LOG-005';
  readonly before: readonly Batch[];
  /**
   * The batches after the restart. All but the last must fit into the segment that was active at the stop.
   */
  readonly after: readonly Batch[];
}

/**
 * Each row is a topic with its batches before and after a restart, each as [size in bytes, timestamp in ms
 * after the first]. Only the last batch exceeds segment.bytes or segment.ms, and must begin a new segment.
 */
const rows: Readonly<Record<string, Row>> = {
  size: {
    id: 'LOG-004',
    before: [
      [300, 0],
      [300, 0],
    ],
    after: [
      [424, 0],
      [100, 0],
    ],
  },
  full: {
    id: 'LOG-004',
    before: [
      [500, 0],
      [425, 0],
    ],
    after: [[100, 0]],
  },
  later: {
    id: 'LOG-005',
    before: [
      [100, 0],
      [100, segmentMs],
    ],
    after: [[100, segmentMs + 1]],
  },
  earlier: {
    id: 'LOG-005',
    before: [
      [100, 0],
      [100, -segmentMs],
    ],
    after: [
      [100, segmentMs],
      [100, segmentMs + 1],
    ],
  },
  empty: {
    id: 'LOG-005',
    before: [],
    after: [
      [100, 0],
      [100, segmentMs],
      [100, segmentMs + 1],
    ],
  },
};

async function expectRolls(context: CaseContext, how: 'clean' | 'kill'): Promise<void> {
  const { client, cluster, expect, topicName } = context;
  const node = cluster.nodes[0]!;
  const first = (await wallClock(client)) - BigInt(3 * segmentMs);
  const store = async (topic: string, batches: readonly Batch[]): Promise<void> => {
    for (const [sizeBytes, afterMs] of batches)
      await client.store(topic, 0, sizedBatch(sizeBytes, first + BigInt(afterMs)));
  };
  const logs = Object.entries(rows).map(([name, row]) => ({ ...row, topic: topicName(`${how}-${name}`) }));
  const configs = { 'segment.ms': String(segmentMs), 'flush.messages': '1' };
  for (const { topic, before } of logs) {
    await createInSmallSegments(context, topic, segmentBytes, { configs });
    await store(topic, before);
  }
  await cluster.restart(node, how);

  await context.eachExample(logs, async ({ topic, id, before, after }) => {
    await untilServed(client, topic);
    await store(topic, after);
    const last = BigInt(before.length + after.length - 1);
    const bases = await baseOffsetsOf(context, topic);
    const earlier = bases.filter((base) => base < last);
    // After an earlier roll the last batch may fit into the active segment.
    if (earlier.length <= 1)
      expect(id, bases.at(-1), `base offset of the last segment of ${topic}`).equals(last);
    expect('LOG-018', earlier, `base offsets of the earlier segments of ${topic}`).equals([0n]);
  });
}

export default defineCase({
  id: 'log/roll-after-restart',
  why: 'A restart must not reset the size or the age of the active segment, or retention would never delete its records.',
  checks: ['LOG-004', 'LOG-005', 'LOG-018'],
  since: '3.9',
  needs: ['dataDir', 'restart', 'kill'],
  destructive: true,
  sharesFaults: true,

  async run(context) {
    await expectRolls(context, 'clean');
    await expectRolls(context, 'kill');
  },
});
