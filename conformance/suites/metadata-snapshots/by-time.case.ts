import { defineCase } from '../../case.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';

const intervalMs = 4_000;
const retentionMs = 30_000;
/** On a busy machine a snapshot file may appear this long after its last record. */
const writingMs = 10_000;
/** Apache Kafka looks for old snapshots once a minute. */
const longestMs = 150_000;

export default defineCase({
  id: 'metadata-snapshots/by-time',
  why: 'In a cluster with few changes, snapshots are created and deleted by age alone.',
  checks: ['SNP-006', 'SNP-007', 'SNP-011'],
  needs: ['dataDir', 'config'],
  apis: { IncrementalAlterConfigs: 0 },
  config: {
    'metadata.log.max.snapshot.interval.ms': String(intervalMs),
    'metadata.max.retention.ms': String(retentionMs),
  },
  destructive: true,

  async run({ client, cluster, expect, topicName }) {
    // Change a topic setting once a second, and watch the snapshot files until one is deleted. Snapshots must
    // appear, but no more often than the interval, and none may be deleted before the retention time.
    const topic = topicName();
    await client.createTopic(topic);
    const snapshots = async (): Promise<string[]> =>
      (await cluster.disk(cluster.nodes[0]!).list('__cluster_metadata-0'))
        .map(({ name }) => name)
        .filter((name) => /^(?!0{20})\d{20}-\d{10}\.checkpoint$/.test(name));
    const nowMs = async (): Promise<number> => (await client.now()).monotonicMs;

    const beganMs = await nowMs();
    const first = await snapshots();
    /** For each later snapshot, a time at which it was not there yet. */
    const absentAt = new Map<string, number>();
    let [lookedMs, deleted] = [beganMs, [] as string[]];
    for (let change = 0; deleted.length === 0 && lookedMs - beganMs < longestMs; change++) {
      await changeConfigs(client, [[TOPIC, topic, [['segment.ms', SET, String(1_000_000 + change)]]]]);
      await client.sleep(1_000);
      const [atMs, names] = [await nowMs(), await snapshots()];
      for (const name of names)
        if (!first.includes(name) && !absentAt.has(name)) absentAt.set(name, lookedMs);
      deleted = [...absentAt.keys()].filter((name) => !names.includes(name));
      lookedMs = atMs;
    }

    const endedMs = await nowMs();
    expect('SNP-006', absentAt.size, 'snapshots').atLeast(2).orStop();
    expect('SNP-011', absentAt.size, `snapshots in ${Math.round(endedMs - beganMs)} ms`).atMost(
      Math.ceil((endedMs - beganMs + writingMs) / intervalMs),
    );
    expect('SNP-007', deleted.length, 'deleted snapshots').atLeast(1).orStop();
    const youngestMs = Math.min(...deleted.map((name) => endedMs - absentAt.get(name)!));
    expect('SNP-011', youngestMs, 'age of the newest deleted one in milliseconds').atLeast(
      retentionMs - writingMs,
    );
  },
});
