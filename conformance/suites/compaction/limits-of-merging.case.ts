import { defineCase } from '../../case.ts';
import {
  createInSmallSegments,
  readSegments,
  recoveryPointFile,
  replaceSegments,
} from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, concat, contents } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { parseBatches } from '../../wire/batch.ts';
import { untilDirtyOffset } from './cleaner-checkpoint.ts';

/** An offset must be less than this above the base offset of its segment. */
const span = 2n ** 31n;
const batchBytes = 100;

interface Layout {
  /** The offsets of the batches of each segment; the last is the active one. */
  readonly segments: readonly (readonly bigint[])[];
  /** The expected base offsets of the segments after the cleaner has merged them. */
  readonly bases: readonly bigint[];
  readonly segmentBytes?: number;
  readonly configs?: Readonly<Record<string, string>>;
  /** Each batch is later than the one before. */
  readonly isTimed?: boolean;
}

const fours = [[0n, 1n, 2n, 3n], [4n, 5n, 6n, 7n], [8n, 9n, 10n, 11n], [12n]];
const smallIndexes = { 'index.interval.bytes': '0', 'segment.index.bytes': '48' };

/**
 * One log for each limit. Two segments together reach the limit exactly, and a third would exceed it. In
 * `size-less-one` two segments exceed it by a byte.
 */
const layouts: Readonly<Record<string, Layout>> = {
  size: { segments: fours, segmentBytes: 8 * batchBytes, bases: [0n, 8n, 12n] },
  'size-less-one': { segments: fours, segmentBytes: 8 * batchBytes - 1, bases: [0n, 4n, 8n, 12n] },
  'offset-index': { segments: fours, configs: smallIndexes, bases: [0n, 8n, 12n] },
  'time-index': {
    segments: [[0n, 1n, 2n], [3n, 4n, 5n], [6n, 7n, 8n], [9n]],
    configs: smallIndexes,
    isTimed: true,
    bases: [0n, 6n, 9n],
  },
  offsets: {
    segments: [[0n, 1n], [2n, span - 1n], [span], [2n * span], [4n * span - 1n, 4n * span], [4n * span + 1n]],
    bases: [0n, span, 2n * span, 4n * span - 1n, 4n * span + 1n],
  },
};

/** Builds a segment file. All its batches have the same key, so only the last one survives. */
function bytesOf(offsets: readonly bigint[], now: bigint, isTimed: boolean): Uint8Array {
  const key = Buffer.from(String(offsets[0]).padStart(12, '0'));
  const batches = offsets.map((baseOffset) => {
    const record = {
      key,
      value: Buffer.alloc(batchBytes - 80, 0xff),
      timestamp: isTimed ? now + baseOffset : now,
    };
    return batch([record], { baseOffset, partitionLeaderEpoch: 0 });
  });
  return concat(...batches);
}

export default defineCase({
  id: 'compaction/limits-of-merging',
  why: 'A merged segment has to keep within the limits of its size, its indexes and its offsets.',
  checks: ['CMP-023', 'CMP-019'],
  since: '3.9',
  needs: ['dataDir', 'restart'],
  waitsFor: ['compaction'],
  destructive: true,

  async run(context) {
    // Write the segment files of each layout while the broker is down, and let it clean them.
    const { client, cluster, expect, topicName } = context;
    const [node, now] = [cluster.nodes[0]!, await wallClock(client)];
    const all = Object.entries(layouts).map(([name, layout]) => ({
      ...layout,
      topic: topicName(name),
      files: layout.segments.map((offsets) => bytesOf(offsets, now, layout.isTimed === true)),
    }));
    for (const { topic, segmentBytes = 4_096, configs } of all) {
      await createInSmallSegments(context, topic, segmentBytes, {
        configs: { 'cleanup.policy': 'compact', ...configs },
      });
      await client.store(topic, 0, batch([{ key: 'k', value: 'v', timestamp: now }]));
    }
    await cluster.restart(node, 'kill', async (disk) => {
      await disk.write(recoveryPointFile, new Uint8Array(0));
      for (const { topic, segments, files } of all) {
        await replaceSegments(disk, topic, files[0]!);
        for (const [at, [base]] of segments.entries())
          await disk.write(`${topic}-0/${String(base).padStart(20, '0')}.log`, files[at]!);
      }
    });

    await context.eachExample(all, async ({ topic, bases, files }) => {
      await untilServed(client, topic);
      await untilDirtyOffset(context, topic, 0, (offset) => offset === bases.at(-1));
      const found = (await readSegments(cluster.disk(node), topic)).map(({ base }) => base);
      expect('CMP-023', found, `base offsets of ${topic}`).equals(bases);
      const kept = files.map((bytes) => parseBatches(bytes).at(-1)!);
      expect('CMP-019', contents(await client.fetchAll(topic, 0)), `records of ${topic}`).equals(
        contents(kept),
      );
    });
  },
});
