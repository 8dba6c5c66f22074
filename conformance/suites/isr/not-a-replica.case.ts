import { defineCase } from '../../case.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'isr/not-a-replica',
  why: 'After a reassignment clients still ask the former replicas.',
  checks: ['ISR-023'],
  nodes: 2,
  apis: { DescribeProducers: 0 },

  async run({ client, cluster, expect, topicName }) {
    const [leader, other] = cluster.nodes as [number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [leader] });
    const connection = await client.connect(other);
    // The broker must know the topic.
    const look = async () => await partitionState(client, topic, { connection });
    await client.eventually(look, (known) => known.leader === leader);

    const bytes = batch(records(1, await wallClock(client), 'a'));
    const produced = await client.produce(topic, 0, bytes, { connection });
    const fetched = await client.fetch(topic, 0, 0n, { connection, maxWaitMs: 0 });
    const partition = { partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1n };
    const listed = await connection.call('ListOffsets', client.version('ListOffsets', 7), {
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: topic, partitions: [partition] }],
    });
    const described = await connection.call('DescribeProducers', 0, {
      topics: [{ name: topic, partitionIndexes: [0] }],
    });
    const codeIn = (body: Tree): unknown =>
      (body.topics as readonly Tree[]).map(partitionsOf)[0]?.[0]?.errorCode;
    const answers = {
      Produce: produced.errorCode,
      Fetch: fetched.errorCode,
      ListOffsets: codeIn(listed),
      DescribeProducers: codeIn(described),
    };
    for (const [api, errorCode] of Object.entries(answers))
      expect('ISR-023', errorCode, `error code of ${api}`).isError('NOT_LEADER_OR_FOLLOWER');
  },
});

const partitionsOf = (topic: Tree): readonly Tree[] => topic.partitions as readonly Tree[];
