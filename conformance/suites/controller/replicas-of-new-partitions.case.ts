import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { createPartitions, untilPartitionCount } from '../../testkit/admin/create-partitions.ts';
import { assignedTopic, createTopics } from '../../testkit/admin/topics.ts';
import { eachRefusal } from '../../testkit/cluster/independent-refusals.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'controller/replicas-of-new-partitions',
  why: 'A partition that is added later must survive the loss of a broker like the first ones.',
  checks: ['TOP-031', 'TOP-053', 'TOP-054'],
  nodes: 3,
  apis: { CreateTopics: 0, CreatePartitions: 0 },

  async run(context) {
    // Create three partitions with two assigned replicas each. CreatePartitions refuses an assignment with
    // one or three replicas, follows one with two, and without an assignment also places two.
    const { client, cluster, expect, untestable } = context;
    const [a, b, c] = cluster.nodes as [number, number, number];
    const replicasOf = async (name: string, count: number): Promise<(readonly number[])[]> => {
      const rows = ((await untilPartitionCount(client, name, count))?.partitions ?? []) as readonly Tree[];
      return [...rows]
        .sort((one, other) => Number(one.partitionIndex) - Number(other.partitionIndex))
        .map((row) => row.replicaNodes as readonly number[]);
    };
    const given = [
      [c, a],
      [a, b],
      [b, a],
    ];
    const createAssigned = async (name: string): Promise<string> => {
      const topic = assignedTopic(
        name,
        [2, 0, 1].map((partition) => [partition, given[partition]!] as const),
      );
      const result = (await createTopics(client, client.version('CreateTopics', 7), [topic])).get(name);
      expect('TOP-053.1', result?.errorCode, 'error code of CreateTopics').isError('NONE').orStop();
      if (context.canCheck({ CreateTopics: 5 }))
        expect(
          'TOP-053.2',
          [result?.numPartitions, result?.replicationFactor],
          'partitions and replicas in the response',
        ).equals([3, 2]);
      const placed = await replicasOf(name, 3);
      expect('TOP-053.1', placed, 'replicas').equals(given);
      if (placed.map(({ length }) => length).join() !== '2,2,2')
        untestable('Metadata does not show as many replicas as were assigned');
      return name;
    };

    const name = await eachRefusal(context, createAssigned, [[a], [a, b, c]], async (wrong, topic) => {
      const codes = await invalidRequest(
        'TOP-031',
        'CreatePartitions',
        createPartitions(client, [[topic, 5, [[c, b], wrong]]]),
      );
      expect('TOP-031', codes.get(topic), `error code for a partition with ${wrong.length} replicas`).isError(
        'INVALID_REPLICA_ASSIGNMENT',
      );
      return codes.get(topic);
    });

    const further = [
      [c, b],
      [a, c],
    ];
    expect(
      'TOP-053.1',
      (await createPartitions(client, [[name, 5, further]])).get(name),
      'error code of CreatePartitions',
    )
      .isError('NONE')
      .orStop();
    expect('TOP-053.1', await replicasOf(name, 5), 'replicas after CreatePartitions').equals([
      ...given,
      ...further,
    ]);

    expect(
      'TOP-054',
      (await createPartitions(client, [[name, 9]])).get(name),
      'error code without assignments',
    )
      .isError('NONE')
      .orStop();
    expect(
      'TOP-054',
      (await replicasOf(name, 9)).map((ids) => new Set(ids).size),
      'brokers of each partition',
    ).equals(Array.from({ length: 9 }, () => 2));
  },
});
