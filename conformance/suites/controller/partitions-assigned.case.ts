import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import {
  createPartitions,
  partitionCountOf,
  untilPartitionCount,
} from '../../testkit/admin/create-partitions.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'controller/partitions-assigned',
  why: 'A manual assignment applies exactly to the new partitions.',
  checks: ['TOP-031', 'TOP-032'],
  axes: { version: { api: 'CreatePartitions' } },
  minEvidence: { refused: 7 },

  async run(context) {
    const { client, cluster, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);
    let topic = topicName();
    const node = cluster.nodes[0]!;
    const unknown = node + 1_000;
    await client.createTopic(topic, { partitions: 2 });
    const replicasOf = async (count: number): Promise<unknown[]> =>
      (((await untilPartitionCount(client, topic, count))?.partitions ?? []) as readonly Tree[])
        .toSorted((a, b) => Number(a.partitionIndex) - Number(b.partitionIndex))
        .map((row) => row.replicaNodes);
    let before = await replicasOf(2);
    const refused: Readonly<Record<string, readonly [count: number, assignments: number[][]]>> = {
      'too few assignments': [4, [[node]]],
      'too many assignments': [3, [[node], [node]]],
      'no assignment': [3, []],
      'an empty assignment': [3, [[]]],
      'a broker twice': [3, [[node, node]]],
      'a broker that does not exist': [3, [[unknown]]],
    };
    await context.eachExample(Object.entries(refused), async ([what, [count, assignments]]) => {
      const codes = await invalidRequest(
        'TOP-031',
        'CreatePartitions',
        createPartitions(client, [[topic, count, assignments]], { version }),
      );
      expect('TOP-031', codes.get(topic), what).isError('INVALID_REPLICA_ASSIGNMENT');
      evidence('refused');
      // If the broker has wrongly added partitions, the next example needs a new topic.
      if (codes.get(topic) !== 0) return;
      topic = topicName(what.replaceAll(' ', '-'));
      await client.createTopic(topic, { partitions: 2 });
      before = await replicasOf(2);
    });
    const both = await invalidRequest(
      'TOP-032',
      'CreatePartitions',
      createPartitions(client, [[topic, 2, [[unknown], []]]], { version }),
    );
    expect('TOP-032', both.get(topic), 'no increase, and bad assignments').isError('INVALID_PARTITIONS');
    evidence('refused');
    expect(
      'TOP-031.1',
      await partitionCountOf(client, topic),
      'partitions after the rejected requests',
    ).equals(2);

    const fitting = await createPartitions(client, [[topic, 4, [[node], [node]]]], { version });
    expect('TOP-031.2', fitting.get(topic), 'a valid assignment').isError('NONE').orStop();
    expect('TOP-031.2', await replicasOf(4), 'replicas').equals([...before, [node], [node]]);
    await client.expectAlive();
  },
});
