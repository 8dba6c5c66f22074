import { defineCase } from '../../case.ts';
import { createInSmallSegments, indexedSegmentsOf } from '../../testkit/files/partition-directory.ts';
import { fillUnevenly } from '../../testkit/records/fetches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectSameAnswers, fetchAndLookUpEach } from './answers.ts';

/** The content of the last segment's indexes after the crash. */
const garbage: readonly ((sizeBytes: number) => Uint8Array)[] = [
  (sizeBytes) => new Uint8Array(sizeBytes + 5).fill(0xa5),
  (sizeBytes) => Uint8Array.from({ length: Math.max(sizeBytes, 48) }, (_, at) => (at * 37 + 1) & 0x7f),
  () => new Uint8Array(4_096),
];

export default defineCase({
  id: 'index/garbage',
  why: 'After a crash, index files above the recovery point cannot be trusted.',
  checks: ['IDX-005'],
  needs: ['dataDir', 'restart'],
  destructive: true,
  sharesFaults: true,
  minEvidence: { damaged: 6, answers: 120 },

  async run(context) {
    const { client, cluster, evidence, topicName } = context;
    const topic = topicName();
    await createInSmallSegments(context, topic, 5_000, {
      partitions: garbage.length,
      configs: { 'index.interval.bytes': '300' },
    });
    const sent = await fillUnevenly(client, topic, 50);
    for (let partition = 1; partition < garbage.length; partition++)
      for (const bytes of sent) await client.store(topic, partition, bytes);
    const before = await fetchAndLookUpEach(client, topic, { step: 5 });
    await cluster.restart(cluster.nodes[0]!, 'kill', async (disk) => {
      for (const [partition, make] of garbage.entries()) {
        const last = (await indexedSegmentsOf(disk, topic, partition)).at(-1)!;
        await disk.write(`${last.stem}.index`, make(last.index.length));
        await disk.write(`${last.stem}.timeindex`, make(last.timeindex.length));
        evidence('damaged', 2);
      }
    });
    await context.eachExample(garbage.keys(), async (partition) => {
      await untilServed(client, topic, partition);
      const after = await fetchAndLookUpEach(client, topic, { partition, step: 5 });
      evidence('answers', expectSameAnswers(context, 'IDX-005', after, before, partition));
    });
  },
});
