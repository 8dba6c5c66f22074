import { defineCase } from '../../case.ts';
import { createTopics, newTopic } from '../../testkit/admin/topics.ts';
import { withAllBrokers } from '../../testkit/cluster/fenced-brokers.ts';
import { metadataRequest, topicNamed } from '../../testkit/cluster/metadata.ts';
import type { Tree } from '../../wire/tree.ts';

/** So many topics all begin at one of three brokers by chance only once in a billion runs. */
const topics = 20;

export default defineCase({
  id: 'controller/leaders-in-turn',
  why: 'Leadership must be spread over the brokers, even if each topic has only one partition.',
  checks: ['TOP-043', 'TOP-044'],
  nodes: 3,
  apis: { CreateTopics: 2 },
  minEvidence: { topics },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const { nodes } = cluster;
    const names = Array.from({ length: topics }, (_, index) => topicName(`${index}`));
    const fields = { numPartitions: nodes.length, replicationFactor: 2 };
    const wanted = names.map((name) => newTopic(name, fields));
    const version = client.version('Metadata', 12);
    const results = await withAllBrokers(context, () =>
      createTopics(client, client.version('CreateTopics', 7), wanted),
    );
    const firstBrokers = new Set<number>();
    for (const name of names) {
      expect('TOP-043', results.get(name)?.errorCode, 'error code of CreateTopics').isError('NONE').orStop();
      const rows = await client.eventually(
        async () => {
          const body = await client.call('Metadata', version, metadataRequest(version, [name]));
          return (topicNamed(body, name)?.partitions ?? []) as readonly Tree[];
        },
        ({ length }) => length === nodes.length,
      );
      const inOrder = [...rows].sort((a, b) => Number(a.partitionIndex) - Number(b.partitionIndex));
      const preferred = inOrder.map((row) => (row.replicaNodes as readonly number[])[0]!);
      expect('TOP-043', [...preferred].sort(), 'first replicas of the partitions of a topic').equals(
        [...nodes].sort(),
      );
      firstBrokers.add(preferred[0]!);
      evidence('topics');
    }
    expect('TOP-044', firstBrokers.size, 'distinct preferred leaders of partition 0').atLeast(2);
  },
});
