import { defineCase } from '../../case.ts';
import { indexedSegmentsOf } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';

/**
 * The maximum index size: six entries of the offset index, or four of the time index, one of which stays
 * free.
 */
const segmentIndexBytes = 48;

/**
 * Each row has a topic, the milliseconds between two batches, and the offsets at which segments must begin.
 * With equal timestamps the offset index fills first, and with rising ones the time index.
 */
const logs: readonly (readonly [string, bigint, readonly bigint[]])[] = [
  ['still', 0n, [0n, 7n, 14n]],
  ['moving', 1_000n, [0n, 4n, 8n, 12n]],
];

export default defineCase({
  id: 'log/index-full',
  why: 'Index files have a fixed size, so a segment rolls when one of them is full.',
  checks: ['LOG-013'],
  needs: ['dataDir'],
  minEvidence: { rolls: 5 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const first = (await wallClock(client)) - 60_000n;
    await context.eachExample(logs, async ([name, stepMs, bases]) => {
      const topic = topicName(name);
      const configs = { 'segment.index.bytes': String(segmentIndexBytes), 'index.interval.bytes': '0' };
      await client.createTopic(topic, { configs });
      for (let at = 0; at < 15; at++) {
        const record = { key: 'k', value: `v${at}`, timestamp: first + BigInt(at) * stepMs };
        await client.store(topic, 0, batch([record]));
      }
      const segments = await indexedSegmentsOf(cluster.disk(cluster.nodes[0]!), topic);
      const found = segments.map(({ base }) => base);
      expect('LOG-013', found, `base offsets with ${stepMs} ms from batch to batch`).equals(bases);
      for (const { stem, index, timeindex } of segments) {
        const largest = Math.max(index.length, timeindex.length);
        expect('LOG-013', largest, `bytes of the larger index of ${stem}`).atMost(segmentIndexBytes);
      }
      evidence('rolls', found.length - 1);
    });
  },
});
