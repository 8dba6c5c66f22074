import { defineCase } from '../../case.ts';
import { existingTopics } from '../../testkit/admin/topics.ts';

const mostTopics = 40;

export default defineCase({
  id: 'metadata-snapshots/old-snapshots',
  why: 'The metadata of a cluster with many changes must not fill the disk.',
  checks: ['SNP-007'],
  needs: ['dataDir', 'restart', 'config'],
  config: { 'metadata.log.max.record.bytes.between.snapshots': '1000', 'metadata.max.retention.bytes': '1' },
  destructive: true,

  async run({ client, cluster, expect, topicName, untestable }) {
    // With a retention of one byte, create topics until there are three snapshots. The older ones must be
    // deleted, and a restart must still find every topic.
    const [node] = cluster.nodes as [number];
    const snapshots = async (): Promise<string[]> =>
      (await cluster.disk(node).list('__cluster_metadata-0'))
        .map(({ name }) => name)
        .filter((name) => /^\d{20}-\d{10}\.checkpoint$/.test(name))
        .sort();
    const topics: string[] = [];
    while ((await snapshots()).length < 3) {
      if (topics.length === mostTopics) untestable('the node wrote too few snapshots (SNP-006)');
      topics.push(topicName(String(topics.length)));
      await client.createTopic(topics.at(-1)!, { partitions: 3 });
    }

    // Apache Kafka looks for old snapshots once a minute.
    const old = (await snapshots()).slice(0, -1);
    const left = await client.eventually(snapshots, (names) => !names.some((name) => old.includes(name)));
    expect(
      'SNP-007',
      left.filter((name) => old.includes(name)),
      'old snapshots that are left',
    ).equals([]);
    expect('SNP-007', left.length, 'snapshots').atLeast(1);
    await cluster.restart(node, 'clean');
    expect('SNP-007', await existingTopics(client, topics, topics.length), 'topics after a restart').equals(
      topics,
    );
  },
});
